"""Scripts as people write them, each with plain lines that send the same requests."""

import pathlib
from dataclasses import dataclass


@dataclass
class Script:
    head: str
    # Repeated, with NUMBER replaced.
    body: str

    def write(self, file: pathlib.Path, count: int) -> pathlib.Path:
        file.write_text(self.head + "".join(self.body.replace("NUMBER", f"{number:07}") for number in range(count)))
        return file


PLAIN_PUT = Script("", "put /k/prod/NUMBER 'x prod'\n")
PUT_WITH_VARIABLES = Script("let env = echo prod\n", 'put /k/$env/NUMBER "x $env"\n')
ETCDCTL_PUT = Script("", "etcdctl put /k/prod/NUMBER 'x prod'\n")

DEPLOYMENT = Script(""":set strict on
let env = echo prod
put /config/$env/port 8080
""", """
# One service.
let port = get /config/$env/port
put /services/$env/web-NUMBER/address "web-NUMBER.${env}.internal:$port"
put /services/$env/web-NUMBER/limits {"cpu": 2, "env": "$env", "port": $port}
put /services/$env/web-NUMBER/config <<EOF
listen: 0.0.0.0:$port
environment: $env
EOF
etcdctl put /services/prod/web-NUMBER/owner 'team a'
etcdctl get /services/prod/web-NUMBER/owner --print-value-only
txn if version(/services/$env/web-NUMBER/owner) > 0 then put /services/$env/web-NUMBER/state ready
assert value(/services/$env/web-NUMBER/state) = ready
""")
PLAIN_DEPLOYMENT = Script("put /config/prod/port 8080\n", r"""get /config/prod/port
put /services/prod/web-NUMBER/address web-NUMBER.prod.internal:8080
put /services/prod/web-NUMBER/limits '{"cpu": 2, "env": "prod", "port": 8080}'
put /services/prod/web-NUMBER/config $'listen: 0.0.0.0:8080\nenvironment: prod\n'
put /services/prod/web-NUMBER/owner 'team a'
get /services/prod/web-NUMBER/owner
txn if version(/services/prod/web-NUMBER/owner) > 0 then put /services/prod/web-NUMBER/state ready
get /services/prod/web-NUMBER/state
""")
DEPLOYMENT_REQUESTS = 8

# Scripts whose cost could grow faster than their length: the flags, the script, and its shorter length.
DRY_RUN = ["--nodes", "1", "--dry-run"]
GROWING: dict[str, tuple[list[str], Script, int]] = {
    "A chain of moves": ([], Script("put /k v\n", "mv /k /NUMBER\nmv /NUMBER /k\n"), 500),
    "A dry run of swaps": (DRY_RUN, Script("put /a 1\n", "put /NUMBER 2\nmv /a /t\nmv /NUMBER /a\nmv /t /NUMBER\n"), 500),
    "A dry run of `put --ttl`": (DRY_RUN, Script("", "put /NUMBER v --ttl 60\n"), 5000),
    "A dry run of puts and `get --prefix --limit 1`":
        (DRY_RUN, Script("", "put /k/NUMBER v\nget /k/ --prefix --limit 1\n"), 1000),
}
