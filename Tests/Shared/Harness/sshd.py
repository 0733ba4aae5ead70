"""An SSH server and client configuration with keys of their own."""

import os
import pathlib
import shutil
import subprocess


class SSHKeys:
    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        for name in "host", "user":
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / name], check=True)
        (folder / "known_hosts").write_text("* " + (folder / "host.pub").read_text())

    def server_command(self, *options: str) -> list[str]:
        if os.geteuid() == 0:
            # sshd confines its unprivileged processes to this directory.
            os.makedirs("/run/sshd", mode=0o755, exist_ok=True)
        settings = [*options, f"HostKey={self.folder}/host", f"AuthorizedKeysFile={self.folder}/user.pub", "StrictModes=no",
                    "PidFile=none", "PasswordAuthentication=no", "KbdInteractiveAuthentication=no", "PermitUserRC=no"]
        return [shutil.which("sshd") or "/usr/sbin/sshd", "-D", "-e", "-f", os.devnull, *(f"-o{each}" for each in settings)]

    def client_configuration(self) -> str:
        return (f"Host *\n  IdentityFile {self.folder}/user\n  IdentityAgent none\n"
                f"  UserKnownHostsFile {self.folder}/known_hosts\n")
