"""Searching and printing Kubernetes objects."""

from collections.abc import Iterator

from cluster import Cluster
from kubernetes_objects import COUNTS, REGISTRY, fill, originals
from page import KUBERNETES, PEAK, SECONDS, SHELL_CPU
from rows import Row, Section, once

from .keys import client


def rows(section: Section) -> Iterator[list[Row]]:
    programs = section.programs
    counts = {resource: section.scaled(count) for resource, count in COUNTS.items()}
    total = sum(counts.values())
    workloads = counts["pods"] + counts["replicasets"]

    @once
    def etcd() -> Cluster:
        cluster = section.shared("etcd")()
        fill(cluster.leader(), originals(programs), counts)
        return cluster

    commands = [
        ("`grep` for a word in no object", f"grep nginx {REGISTRY}", REGISTRY, 0),
        ("`grep -i` for either of two such words", f"grep -i traefik|haproxy {REGISTRY}", REGISTRY, 0),
        ("`grep -l` for a word in a third of the objects", f"grep -l shop/web {REGISTRY}", REGISTRY, workloads),
        ("`grep` for a field name in every object", f"grep creationTimestamp {REGISTRY} -w yaml", 'Timestamp: "', total),
        ("`get --prefix -w yaml`", f"get --prefix {REGISTRY} -w yaml", "\nkind: ", total),
        ("`export` to a file", f"export {REGISTRY} {programs.work}/objects.ndjson", " keys exported", 1),
    ]
    get = client(programs, etcd, f"etcdctl get --prefix {REGISTRY}", REGISTRY, total)
    yield [Row(KUBERNETES, name, [SECONDS, SHELL_CPU, PEAK], client(programs, etcd, f"etch {command}", shows, times), get)
           for name, command, shows, times in commands]
