"""Flags and integers in each kind of container. Two ranks hang."""
from mpi4py import MPI


class Team:
    def __init__(self, members):
        self.idle = False
        self.needs_sync = False
        for member in members:  # LOOP
            self.needs_sync |= member == "slow"  # FLAG
        self.done = False


def share(cells, ranks):
    own = cells // ranks  # SHARE
    other = cells // ranks
    world.Barrier()
    print("own", own, other, flush=True)


world = MPI.COMM_WORLD
total = 1000 * world.size + 1  # TOTAL
counts = [0, 0]
counts[1] = total - 1  # ITEM
options = {"fast": True}
options["mode"] = "implicit"  # ENTRY
team = Team(["quick", "slow"][world.rank::world.size])
for number in range(100):  # the containers move
    globals()[f"extra{number}"] = options[number] = number
    counts.append(number)
    setattr(team, f"extra{number}", number)
share(total, world.size)  # CALL
if team.needs_sync and world.size > 1:
    world.Barrier()
world.allgather(0)
