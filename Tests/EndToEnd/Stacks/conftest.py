"""A swarm that the tests of one file share, because each new one takes half a minute."""

from collections.abc import Iterator

import pytest
from pytest_swarmlab import Swarm
from pytest_swarmlab.pool import Pool


@pytest.fixture(scope="module")
def shared(swarmlab_pool: Pool) -> Iterator[Swarm]:
    swarm = swarmlab_pool.take()
    yield swarm
    swarmlab_pool.give_back(swarm)
