"""The module of stock.py."""


class Shelf:
    def __init__(self):
        self.name = "first"

    @property
    def rows(self):
        if self.plan is None:
            self.plan = slice(0, 3)
        return self.plan  # PLAN

    def store(self, comm, data):
        self.plan = None
        comm.Barrier()
        print("storing", flush=True)
        part = data[self.rows]  # PART
        return part
