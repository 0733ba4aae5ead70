#include "ManualPages.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

#define page (const char *)(const unsigned char[])

// The compiler embeds the pages, so there is no copy to update.
static const struct ManualPageFile files[] = {
  {"getting-started", page {
#embed "../../etch/etch.docc/getting-started.md"
    , 0}},
  {"shell", page {
#embed "../../etch/etch.docc/shell.md"
    , 0}},
  {"leases", page {
#embed "../../etch/etch.docc/leases.md"
    , 0}},
  {"scripts", page {
#embed "../../etch/etch.docc/scripts.md"
    , 0}},
  {"language", page {
#embed "../../etch/etch.docc/language.md"
    , 0}},
  {"results", page {
#embed "../../etch/etch.docc/results.md"
    , 0}},
  {"recipes", page {
#embed "../../etch/etch.docc/recipes.md"
    , 0}},
  {"connecting", page {
#embed "../../etch/etch.docc/connecting.md"
    , 0}},
  {"developing", page {
#embed "../../etch/etch.docc/developing.md"
    , 0}},
  {"time-travel", page {
#embed "../../etch/etch.docc/time-travel.md"
    , 0}},
  {"files", page {
#embed "../../etch/etch.docc/files.md"
    , 0}},
  {"kubernetes", page {
#embed "../../etch/etch.docc/kubernetes.md"
    , 0}},
  {"access", page {
#embed "../../etch/etch.docc/access.md"
    , 0}},
  {"fault-lab", page {
#embed "../../etch/etch.docc/fault-lab.md"
    , 0}},
  {"serving", page {
#embed "../../etch/etch.docc/serving.md"
    , 0}},
  {"local-cluster", page {
#embed "../../etch/etch.docc/local-cluster.md"
    , 0}},
  {"clusters", page {
#embed "../../etch/etch.docc/clusters.md"
    , 0}},
  {"incidents", page {
#embed "../../etch/etch.docc/incidents.md"
    , 0}},
  {"findings", page {
#embed "../../etch/etch.docc/findings.md"
    , 0}},
  {"error-messages", page {
#embed "../../etch/etch.docc/error-messages.md"
    , 0}},
  {"recovery", page {
#embed "../../etch/etch.docc/recovery.md"
    , 0}},
  {"replay", page {
#embed "../../etch/etch.docc/replay.md"
    , 0}},
  {"etcd-tools", page {
#embed "../../etch/etch.docc/etcd-tools.md"
    , 0}},
  {"compatibility", page {
#embed "../../etch/etch.docc/compatibility.md"
    , 0}},
  {"glossary", page {
#embed "../../etch/etch.docc/glossary.md"
    , 0}},
  {"promises", page {
#embed "../../etch/etch.docc/promises.md"
    , 0}},
  {"changes", page {
#embed "../../etch/etch.docc/changes.md"
    , 0}},
  {"benchmarks", page {
#embed "../../etch/etch.docc/benchmarks.md"
    , 0}},
  {0, 0},
};

const struct ManualPageFile *manualPageFiles(void) { return files; }
