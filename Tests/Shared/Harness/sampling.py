"""Lets a script run the cases that are named, a seeded sample of them, or all."""

import argparse
import random
from collections.abc import Iterable


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--count", type=int, help="how many cases to run; by default all")
    parser.add_argument("names", nargs="*")


def chosen(all_names: Iterable[str], options: argparse.Namespace) -> list[str]:
    """Keeps the order, on which some cases depend."""
    names = options.names or list(all_names)
    sample = random.Random(options.seed).sample(names, len(names))[:options.count]
    return [name for name in names if name in sample]
