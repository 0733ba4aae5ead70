#!/usr/bin/env python3
"""Follows etch's recovery procedures on the nodes of SSH/control_plane.py, and checks the result with kubectl.

Runs the named scenarios, or all. Each leaves the cluster healthy, with the namespace `shop`.
"""

import json
import pathlib
import re
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "SSH"))
import control_plane  # noqa: E402
import sampling  # noqa: E402
from machines import wait_until  # noqa: E402
from node import KUBECTL, Node  # noqa: E402
from procedure import (  # noqa: E402
    Action, actions, as_ops, check_style, commands, follow, is_refused, read_steps, start_as_ops)

DATA = "/var/lib/etcd"
SHOP_KEYS = "/registry/namespaces/shop '/registry/*/shop/' '/registry/*/*/shop/'"


def create_shop() -> None:
    cp1.kubectl("create", "namespace", "shop")
    cp1.kubectl("-n", "shop", "create", "configmap", "prices", "--from-literal=tea=3")
    cp1.kubectl("-n", "shop", "create", "deployment", "web", "--image=web")
    cp1.kubectl("-n", "shop", "expose", "deployment", "web", "--port=80")


def check_shop() -> None:
    """The objects must also stay, because the controllers take a while to delete those of a marked namespace."""
    cp1.wait_for_api_server()
    end = time.monotonic() + options.stay
    while True:
        assert cp1.kubectl("get", "namespace", "shop", "-o", "jsonpath={.status.phase}") == "Active"
        assert cp1.kubectl("-n", "shop", "get", "configmap", "prices", "-o", "jsonpath={.data.tea}") == "3"
        assert "web" in cp1.kubectl("-n", "shop", "get", "deployments")
        if time.monotonic() > end:
            break
        time.sleep(2)
    # The controllers work if a new namespace gets its service account.
    name = f"probe-{time.monotonic_ns()}"
    cp1.kubectl("create", "namespace", name)
    cp1.retry(f"{KUBECTL} -n {name} get serviceaccount default")
    for node in nodes.values():
        assert len(json.loads(node.etcdctl("member", "list", "-w", "json"))["members"]) == 3
        assert name in node.etcdctl("get", "--keys-only", f"/registry/namespaces/{name}")


def revision() -> int:
    return json.loads(cp1.etcdctl("endpoint", "status", "-w", "json"))[0]["Status"]["header"]["revision"]


def lose_quorum() -> None:
    """One member loses its data, and the other keeps data that must not be used."""
    for node in cp2, cp3:
        node.stop_pod("etcd")
    cp2.run(f"rm -r {DATA}/member")
    for node in cp2, cp3:
        node.set_flags("etcd", {"broken": "true"})
        node.start_pod("etcd")


def repair_manifests() -> None:
    for node in cp2, cp3:
        node.run("sed -i /--broken/d /etc/kubernetes/*/etcd.yaml")


def save_survivor() -> str:
    """Returns the restore command that `status` advises."""
    lose_quorum()
    reports = []
    wait_until(lambda: reports.append(as_ops(cp1, "sudo etch --local status || true")) or "quorum requires 2" in reports[-1],
               lambda: reports[-1])
    as_ops(cp1, commands(reports[-1])[-1])
    return "sudo " + re.findall(r"`(etch snapshot restore .*?)`", reports[-1])[-1]


def restore_in_place() -> None:
    before = revision()
    request = re.sub(r"--initial-cluster \S+", "", save_survivor())
    steps = actions(as_ops(cp1, request), cp1, nodes)
    first_restore = next(index for index, step in enumerate(steps) if "snapshot restore" in step.line)
    follow(steps[:first_restore])
    repair_manifests()
    follow(steps[first_restore:])
    assert revision() > before + 500_000_000
    check_shop()


def restore_survivor() -> None:
    follow(actions(as_ops(cp1, save_survivor()), cp1, {"cp1": cp1}))
    for node in cp2, cp3:
        process = start_as_ops(cp1, f"sudo etch --local member add {node.name} {node.peer_url} --wait --yes")
        follow(actions(read_steps(process), cp1, nodes))
        node.set_flags("etcd", {"broken": None})
        assert "is a voting member" in (output := process.communicate()[0]), output
    check_shop()


def restore_with_mistakes() -> None:
    """The check fails after each mistake, and passes once the rest of the procedure has been followed."""
    as_ops(cp1, "sudo etch --local snapshot save backup.db")
    steps = actions(as_ops(cp1, f"sudo etch snapshot restore backup.db --member cp1 --data-dir {DATA}", fails=True), cp1, nodes)
    restores = [step for step in steps if "snapshot restore" in step.line]
    # etch prints the members in another order if the snapshot lacks their names, as etcd 3.5.1's can.
    first, second, third = sorted(restores, key=lambda step: step.node.name)
    check = next(step.line for step in steps if " assert " in step.line).replace("--within 2m", "--within 2s")
    is_refused(cp1, check, "cluster(id) is")
    # The data is moved aside under a running member. It exits at its next purge of files, 30 seconds after a start.
    cp1.stop_pod("etcd")
    cp1.start_pod("etcd")
    cp1.wait_for_etcd()
    cp1.run(f"mv {DATA}/member {DATA}.early")
    is_refused(cp1, f"sudo etch snapshot restore backup.db --member cp1 --data-dir {DATA}", "still running")
    is_refused(cp1, "sudo etch --local health 1s", "are not in")
    follow(steps[:steps.index(restores[0])])
    for node in nodes.values():
        node.wait_for_pod("etcd", lambda status: not status)
    # An API server still writes while it shuts down.
    cp1.wait_for_pod("kube-apiserver", lambda status: not status)
    assert not commands(as_ops(cp1, "sudo etch --local status", fails=True))
    # The restore is skipped, so that the first node forms an empty cluster.
    cp1.run("mv /etc/kubernetes/stopped/etcd.yaml /etc/kubernetes/manifests")
    cp1.wait_for_etcd()
    is_refused(cp1, check, "cluster(id) is")
    is_refused(cp1, "sudo etch --local status", "never stored a key")
    cp1.run("mv /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/stopped")
    is_refused(cp3, second.line, "is the data directory of")
    starts = steps[steps.index(restores[-1]) + 1:][:3]
    follow([first, second, *starts[:2]])
    cp1.wait_for_etcd()
    is_refused(cp1, check, "cluster(health) is degraded")
    follow([third, starts[2]])
    assert "still stopped" in as_ops(cp1, "sudo etch --local status || true")
    follow(steps[-4:])
    check_shop()


def replace(member: Node, helper: Node, keeps_running: bool = False) -> None:
    process = start_as_ops(helper, f"sudo etch --local member replace {member.name} --yes")
    output = read_steps(process)
    settings, move = actions(output, helper, nodes)
    is_refused(cp2, move.line, "is a member of the cluster")
    follow([settings])
    if keeps_running:
        member.wait_for_etcd()
        follow([Action(member, line) for line in commands(as_ops(member, move.line, fails=True))])
    follow([Action(member, line) for line in commands(as_ops(member, move.line))])
    output += process.communicate()[0]
    assert process.returncode == 0 and "is a voting member" in output, output
    check_shop()


def replace_first_member() -> None:
    replace(cp1, cp1)


def replace_other_member() -> None:
    replace(cp3, cp2)


def split_off_member() -> None:
    """The first node starts without its data, and with the flags that `kubeadm init` gave it."""
    cp1.stop_pod("etcd")
    cp1.run(f"mv {DATA}/member {DATA}.lost")
    cp1.set_flags("etcd", {"initial-cluster": f"cp1={cp1.peer_url}", "initial-cluster-state": None,
                           "initial-cluster-token": "split"})
    cp1.start_pod("etcd")
    cp1.wait_for_etcd()
    cp1.etcdctl("put", "written", "by the API server")
    for command in "status", "health 1s":
        is_refused(cp1, f"sudo etch --local {command}", "help incidents split brain")
    replace(cp1, cp2, keeps_running=True)


def deleted_namespace() -> None:
    as_ops(cp1, "sudo etch --local snapshot save backup.db")
    cp1.kubectl("delete", "namespace", "shop")
    cp1.etcdctl("compact", "--physical", str(revision()))
    replay = f"sudo etch --from-snapshot backup.db --replay {DATA}"
    log = as_ops(cp1, f"{replay} log /registry/configmaps/shop/prices -w ndjson")
    deletion = json.loads(log.splitlines()[-1])["mod_revision"]
    output = as_ops(cp1, f"{replay} --until {deletion - 1} snapshot save before.db")
    warning = as_ops(cp1, f"sudo etch --local --warnings-as-errors import before.db {SHOP_KEYS}", fails=True)
    good = re.search(r"recover revision (\d+)", output)
    assert good and good[0] in warning, output + warning
    as_ops(cp1, f"{replay} --until {good[1]} snapshot save before.db")
    assert "warning" not in (output := as_ops(cp1, f"sudo etch --local import before.db {SHOP_KEYS}")), output
    check_shop()


def recovered_objects() -> None:
    """`revert` skips a version with a deletion mark, and names an owner that is gone."""
    def patch(name: str, metadata: dict) -> None:
        cp1.kubectl("patch", "configmap", name, "--type=merge", "-p", json.dumps({"metadata": metadata}))

    for name in "owner", "child":
        cp1.kubectl("create", "configmap", name)
    uid = cp1.kubectl("get", "configmap", "owner", "-o", "jsonpath={.metadata.uid}")
    patch("child", {"ownerReferences": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "owner", "uid": uid}]})
    cp1.kubectl("delete", "configmap", "owner", "--cascade=foreground")
    revert = "sudo etch --local revert /registry/configmaps/default/"
    cp1.retry(f"! {KUBECTL} get configmap child")
    assert "the ConfigMap owner, is gone" in (output := as_ops(cp1, revert + "child")), output
    cp1.retry(f"! {KUBECTL} get configmap child")
    assert "without the mark" in (output := as_ops(cp1, revert + "owner")), output
    assert "is gone" not in (output := as_ops(cp1, revert + "child")), output
    check_shop()
    cp1.kubectl("get", "configmap", "owner", "child")


def replay_until_a_time() -> None:
    as_ops(cp1, "sudo etch --local snapshot save backup.db")
    leases = f"{KUBECTL} -n kube-system get lease kube-controller-manager -o jsonpath={{.spec.renewTime}}"
    start = cp1.run(leases)
    cp1.retry(f'[ "$({leases})" != {start} ]')
    moment = time.strftime("%H:%M:%S")
    wait_until(lambda: time.strftime("%H:%M:%S") != moment, lambda: moment)
    cp1.kubectl("create", "configmap", "late")
    output = as_ops(cp1, f"sudo etch --from-snapshot backup.db --replay {DATA} --until {moment} ls /registry/configmaps/default")
    assert "using revision" in output and "kube-root-ca.crt" in output and "/late" not in output, output


def encryption_keys() -> None:
    def use_keys(*names: str) -> None:
        keys = [{"name": name, "secret": "c2VjcmV0IGlzIHNlY3VyZQ=="} for name in names]
        cp1.set_encryption(json.dumps({
            "apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration",
            "resources": [{"resources": ["secrets"], "providers": [{"aescbc": {"keys": keys}}, {"identity": {}}]}]}))

    cp1.kubectl("create", "secret", "generic", "plain")
    use_keys("old")
    for name in "first", "second":
        cp1.kubectl("create", "secret", "generic", name)
    output = as_ops(cp1, "sudo etch --local du /registry/secrets")
    assert "(aescbc v1, old): 2" in output and "not encrypted: 1" in output, output
    assert re.findall(r"^/registry/secrets/.*", as_ops(cp1, commands(output)[0]), re.MULTILINE) == [
        "/registry/secrets/default/plain"]


def quiet_health() -> None:
    """Depends on the machine's speed."""
    reports = [json.loads(as_ops(cp1, "sudo etch --local health -w json 2>/dev/null || [ $? = 1 ]")) for _ in range(20)]
    # The warning about an old release of etcd is right, and so is its status 1.
    noisy = [found for report in reports if (found := [each for each in report["findings"] if each["code"] != "faulty-release"])]
    print(f"{len(noisy)} of {len(reports)} runs had a note", *noisy, sep="\n")
    assert len(noisy) <= 2 and all(each["severity"] == "note" for found in noisy for each in found)
    assert sorted(each["use"] for each in reports[0]["certificates"]) == ["authority", "client", *["peer"] * 3, *["server"] * 3]


# restore_with_mistakes needs the first node's original flags, which its replacement changes.
SCENARIOS = [quiet_health, deleted_namespace, replay_until_a_time, replace_other_member, restore_in_place,
             restore_survivor, restore_with_mistakes, replace_first_member, split_off_member, encryption_keys,
             recovered_objects]

if __name__ == "__main__":
    by_name = {scenario.__name__: scenario for scenario in SCENARIOS}
    arguments = control_plane.parser(__doc__)
    arguments.add_argument("--stay", type=float, default=60, help="for how many seconds recovered objects must stay")
    sampling.add_arguments(arguments)
    options = arguments.parse_args()
    nodes = control_plane.start(options, ["cp1"])
    cp1, cp2, cp3 = nodes.values()
    create_shop()
    for name in sampling.chosen(by_name, options):
        began = time.monotonic()
        by_name[name]()
        print(f"{name}: passed in {time.monotonic() - began:.1f} s", flush=True)
    check_style()
