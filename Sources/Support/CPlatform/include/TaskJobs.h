#pragma once

typedef void (*etch_job_hook)(void *_Nonnull job, void *_Nonnull original);

// Part of the ABI of Swift's concurrency runtime. A statically linked program can't look it up with dlsym.
extern etch_job_hook _Nullable swift_task_enqueueGlobal_hook;

// Passes every job that Swift would run on its own threads to the hook instead.
static inline void etch_redirect_task_jobs(etch_job_hook _Nonnull hook) { swift_task_enqueueGlobal_hook = hook; }
