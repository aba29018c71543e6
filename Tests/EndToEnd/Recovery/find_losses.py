#!/usr/bin/env python3
"""Lets labs live with drawn failures until one loses something. `make search NAME=recovery` runs it in a test environment."""

import argparse
import os
import random
import time

from class_life import live_class
from failures import mount_disks
from life import Life

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--minutes", type=float, default=40, help="begin no further life after this time")
parser.add_argument(
    "--seed", type=int, default=random.randrange(10**6), help="the first seed; of every four, one has a VM and one is a class"
)
options = parser.parse_args()

os.environ.pop("MACHINE_LIGHT", None)
mount_disks()
os.chdir(os.environ["SWARMLAB_BED_FILES"])
seed, end = options.seed, time.monotonic() + options.minutes * 60
while seed == options.seed or time.monotonic() < end:
    try:
        if seed % 4 == 3:
            live_class(seed)
        else:
            Life(seed).run()
    except BaseException:
        print(f"\nRepeat with: make search NAME=recovery SEED={seed} MINUTES=0", flush=True)
        raise
    seed += 1
print(f"The seeds {options.seed} to {seed - 1} have lost nothing")
