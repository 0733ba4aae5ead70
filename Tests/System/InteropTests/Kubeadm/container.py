"""Runs the container of a static pod, and writes its log, as containerd does."""

import contextlib
import datetime
import os
import pathlib
import secrets
import shlex
import shutil
import signal
import subprocess
import threading
from typing import IO, Any

Pod = dict[str, Any]

# The line limit of containerd. It splits a longer line into parts.
LINE_BYTES_MAX = 16384
GRACE_SECONDS = 30

# A namespace's first process ignores signals that it doesn't handle. The node's /proc shows the ID that the node knows it by.
START = """\
trap exit TERM
read -r pid _ < /proc/self/stat; echo $pid
bind() {{
  if [ -d "$1" ]; then mkdir -p ".$2"; else mkdir -p ".${{2%/*}}"; touch ".$2"; fi
  mount --no-mtab --rbind -o "$3" "$1" "$PWD$2"
}}
mount -t tmpfs -o mode=755 tmpfs {root}; cd {root}
mkdir etc proc tmp; cp /etc/hosts etc; mount -t proc proc proc; bind /dev /dev rw
for folder in /usr /bin /sbin /lib /lib64; do [ ! -e $folder ] || bind $folder $folder ro; done
mount -t tmpfs tmpfs usr/local/bin
{mounts}
pivot_root . .; umount --no-mtab --lazy .; cd /
exec env -i {command}
"""


def mounts(pod: Pod) -> list[tuple[str, str, str]]:
    """The path on the node, the path in the container and the access of each volume. Creates those that ask for it."""
    volumes = {volume["name"]: volume["hostPath"] for volume in pod["spec"].get("volumes", [])}
    found = []
    for mount in pod["spec"]["containers"][0].get("volumeMounts", []):
        volume = volumes[mount["name"]]
        path = pathlib.Path(volume["path"])
        if not path.exists():
            if volume.get("type") == "FileOrCreate":
                path.touch()
            elif volume.get("type", "") in ("DirectoryOrCreate", ""):
                path.mkdir(parents=True)
            else:
                raise FileNotFoundError(f"hostPath type check failed: {path}")
        found.append((str(path), mount["mountPath"], "ro" if mount.get("readOnly") else "rw"))
    # A volume must not hide one that is inside it.
    return sorted(found, key=lambda mount: len(mount[1]))


class Container:
    """Has its own processes and files, and the node's network. The image is /usr and the program from the node's PATH."""

    def __init__(self, pod: Pod, bundle: pathlib.Path, log: pathlib.Path) -> None:
        self.id = secrets.token_hex(32)
        self.log = log
        spec = pod["spec"]["containers"][0]
        program = os.path.basename(spec["command"][0])
        binds = [(shutil.which(program) or program, f"/usr/local/bin/{program}", "ro"), *mounts(pod)]
        variables = [f"{each['name']}={each.get('value', '')}" for each in spec.get("env", [])]
        (bundle / "root").mkdir(parents=True, exist_ok=True)
        # In a file, so that only one process has the program in its command line.
        (bundle / "start").write_text(START.format(
            root=bundle / "root", mounts="\n".join(shlex.join(["bind", *bind]) for bind in binds),
            command=shlex.join(["PATH=/usr/local/bin", *variables, *spec["command"], *spec.get("args", [])])))
        self.shim = subprocess.Popen(["unshare", "--mount", "--pid", "--fork", "--kill-child", "sh", "-e", bundle / "start"],
                                     stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        assert self.shim.stdout
        self.pid = int(self.shim.stdout.readline())
        self.show_control_group(bundle / f"{self.id}.cgroup")
        log.parent.mkdir(parents=True, exist_ok=True)
        log.touch(mode=0o640)
        self.copiers = [threading.Thread(target=self.copy, args=stream)
                        for stream in [("stdout", self.shim.stdout), ("stderr", self.shim.stderr)]]
        for copier in self.copiers:
            copier.start()

    def show_control_group(self, file: pathlib.Path) -> None:
        """A real control group would outlive the namespaces, so this only covers the file that names it."""
        file.write_text(f"0::/kubepods.slice/kubepods-burstable.slice/cri-containerd-{self.id}.scope\n")
        # This fails if the process has already exited.
        subprocess.run(["mount", "--bind", file, f"/proc/{self.pid}/cgroup"])
        file.unlink()

    def copy(self, name: str, stream: IO[bytes]) -> None:
        with stream, open(self.log, "ab", buffering=0) as log:
            while line := stream.readline(LINE_BYTES_MAX):
                now = datetime.datetime.now(datetime.timezone.utc)
                tag = "F" if line.endswith(b"\n") or len(line) < LINE_BYTES_MAX else "P"
                log.write(f"{now:%Y-%m-%dT%H:%M:%S.%f}000Z {name} {tag} ".encode() + line.removesuffix(b"\n") + b"\n")

    def is_running(self) -> bool:
        """Once this is false, the log is complete."""
        return self.shim.poll() is None or any(copier.is_alive() for copier in self.copiers)

    def stop(self) -> None:
        for number in signal.SIGTERM, signal.SIGKILL:
            if self.shim.poll() is None:
                with contextlib.suppress(ProcessLookupError, subprocess.TimeoutExpired):
                    os.kill(self.pid, number)
                    self.shim.wait(GRACE_SECONDS)
        for copier in self.copiers:
            copier.join()
