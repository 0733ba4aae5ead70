"""The server keeps an idle connection alive in a firewall or NAT, for clients that send no pings."""

import json
import time

from cluster import encoded
from deployment import case, put
from processes import run

# TCP keep-alive starts after 30 seconds.
SECONDS_TO_FORGET = 40
RULES = """add table ip firewall
add chain ip firewall input { type filter hook input priority 0; policy drop; }
add rule ip firewall input ct state established accept"""


@case("firewall")
def idle_watch(deployment):
    [member] = deployment.start(deployment.server)
    run(["nft", RULES])
    run(["sysctl", f"net.netfilter.nf_conntrack_tcp_timeout_established={SECONDS_TO_FORGET}"])
    connection = member.connect(10)
    connection.request("POST", "/v3/watch", json.dumps({"create_request": {"key": encoded("key")}}))
    watch = connection.getresponse()
    assert json.loads(watch.readline())["result"]["created"]
    time.sleep(SECONDS_TO_FORGET + 5)
    put(member, "key", "value")
    assert json.loads(watch.readline())["result"]["events"]
