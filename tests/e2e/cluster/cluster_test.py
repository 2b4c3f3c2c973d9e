"""Jobs on several hosts. The argument names one test."""
import itertools
import os
import re
import socket
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from hosts import ADDRESSES, NODES, SHARED, UNREACHABLE, Cluster, become_front, wait_until

BUILD = Path(os.environ["STOPLINE_TEST_BUILD"])
HERE = Path(__file__).resolve().parent
STOPLINE = BUILD / "bin/stopline"
ROWS = [BUILD / "demo/rows", 8, 8]
HANG = "run; wait events 0 29; wait events 1 11; wait events 2 11; wait events 3 11"
STORY = (f"{HANG}; pause; expect messages contains into rank 3 event 11 MPI_Recv at rows.c:45; times; "
         "point 0 7 after; stopline future; go; expect print middle rank 0 = 4; focus 0; rollback; ranks; "
         "undo; expect place 0 after 8")
ROLLED_BACK = """[0] rolled back  before 7 MPI_Send  rows.c:36 deal_rows  on node1
[1] rolled back  before 7 MPI_Recv  rows.c:45 take_rows  on node1
[2] stopped at stopline  before 3 MPI_Recv  rows.c:45 take_rows  on node2
[3] stopped at stopline  before 3 MPI_Recv  rows.c:45 take_rows  on node2
"""
MPIEXEC = ["mpiexec.openmpi", "--hostfile", "hosts", "-n", 4]
PROGRAMS = BUILD / "tests/e2e/checkpoints/openmpi"
KILLS_BY_RSS = ["JobAcctGatherType=jobacct_gather/linux", "JobAcctGatherParams=OverMemoryKill",
                "JobAcctGatherFrequency=1", "SelectType=select/cons_tres", "SelectTypeParameters=CR_CPU_Memory"]
# Connects to a relay as the given user, and says Hello with a wrong secret.
VISITOR = """import os, socket, struct, sys
os.setuid(int(sys.argv[2]))
with socket.socket(socket.AF_UNIX) as relay:
    relay.settimeout(30)
    relay.connect("\\0" + sys.argv[1])
    while relay.recv(4096):
        print("greeted")
        relay.sendall(struct.pack("<2sBB4I", b"SL", 6, 1, 0, 0, 1, 8) + b"\\x05\\x05wrong\\x00")
print("closed")
"""


def line_of(source, marker):
    text = (HERE.parent / "checkpoints/programs" / source).read_text()
    return f"{source}:{len(text[:text.index(f'/* {marker} */')].splitlines())}"


def until(mark):
    """Verbs that announce a mark, and wait until the test creates a file of that name."""
    return f"echo {mark}; expect gdb 0 python print(__import__('os').path.exists('{mark}')) contains True within 90"


class Tests(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster([HERE.parents[2], BUILD])
        os.chdir(SHARED)
        Path("hosts").write_text("node1 slots=2\nnode2 slots=2\n")
        os.environ.pop("TMPDIR", None)
        os.environ.update(OMPI_MCA_plm_rsh_agent=str(self.cluster.ssh), OMPI_MCA_plm_rsh_no_tree_spawn="1",
                          OMPI_MCA_btl_tcp_if_include="cluster", OMPI_MCA_oob_tcp_if_include="cluster",
                          OMPI_MCA_routed="direct", OMPI_MCA_rtc="^hwloc", UCX_TLS="tcp,self",
                          PRTE_MCA_plm_ssh_agent=str(self.cluster.ssh), PRTE_MCA_plm_ssh_no_tree_spawn="1",
                          PRTE_MCA_prte_if_include="cluster", PRTE_MCA_rmaps_default_mapping_policy="slot")
        # The story needs a broadcast whose root returns alone. Version 5's han component first meets all members.
        os.environ["OMPI_MCA_coll"] = "^han"

    def start(self, *command):
        with open("printed", "w") as printed:
            self.process = subprocess.Popen(list(map(str, command)), stdin=subprocess.DEVNULL, stdout=printed,
                                            stderr=printed)

    def start_script(self, verbs, *job, inside=()):
        Path("script").write_text(verbs.replace("; ", "\n") + "\n")
        self.start(*inside, STOPLINE, "--batch", "script", *job)

    def reach(self, mark):
        wait_until(lambda: f"\n{mark}\n" in Path("printed").read_text() or self.process.poll() is not None, mark)
        self.assertIsNone(self.process.poll(), Path("printed").read_text())

    def finish(self, code=0):
        self.process.wait(200)
        printed = Path("printed").read_text()
        self.assertEqual(self.process.returncode, code, printed)
        return printed

    def expect_clean(self, nodes=NODES):
        for name in nodes:
            wait_until(lambda: not self.cluster.leftovers(name), f"gone: {self.cluster.leftovers(name)}", 30)

    def story(self, *job, inside=(), ways=("checkpoint", "rerun")):
        for way in ways:
            os.environ["STOPLINE_REWIND"] = way
            self.start_script(STORY, *job, inside=inside)
            printed = self.finish()
            self.assertIn(ROLLED_BACK, printed)
            self.expect_one_clock(printed, 12)
            self.expect_clean()

    def expect_one_clock(self, printed, messages):
        """The nodes' clocks are 1000 s apart."""
        self.assertIn(f"messages received: {messages}, of these before they were sent: 0", printed)
        self.assertEqual([float(start) < 500 for start in re.findall(r"events from (\S+)", printed)], [True] * 4)

    def test_open_mpi(self):
        with tempfile.NamedTemporaryFile("r", errors="replace") as log:
            self.story("--debug-log", log.name, *MPIEXEC, *ROWS)
            self.assertEqual(set(re.findall(r"\[agent (\d@\w+)\] starts ", log.read())),
                             {"0@node1", "1@node1", "2@node2", "3@node2"})

    def test_gdb_on_demand(self):
        os.environ["STOPLINE_GDB_RANKS"] = "0"
        self.story(*MPIEXEC, *ROWS, ways=["checkpoint"])
        self.start_script(f"{HANG}; pause; expect stacks contains [1-3] take_rows rows.c:45; "
                          "expect across rows rank 1-3 contains [1-3] 8; ranks", "--verbose", *MPIEXEC, *ROWS)
        self.assertEqual(re.findall(r"pid \d+ gdb (\d+)", self.finish()), ["0"] * 4)

    def test_mpich(self):
        self.story("mpirun.mpich", "-launcher", "rsh", "-launcher-exec", self.cluster.ssh, "-hosts", "node1:2,node2:2",
                   "-n", 4, BUILD / "tests/programs_mpich/rows", 8, 8)

    def test_srun(self):
        os.environ.update(self.cluster.start_slurm())
        self.story("srun", "-N", 2, "-n", 4, *ROWS)
        os.environ["SLURM_EXPORT_ENV"] = "NONE"
        self.story("--env", "OMPI_MCA_pml=ob1", "--env", "OMPI_MCA_btl=self,tcp", "--env",
                   "OMPI_MCA_mpi_yield_when_idle=1", "srun", "-N", 2, "-n", 4, *ROWS, ways=["checkpoint"])

    def test_srun_attach(self):
        os.environ.update(self.cluster.start_slurm())
        with open("job", "w") as output:
            job = subprocess.Popen(["srun", "-N2", "-n4", BUILD / "tests/e2e/inspect/waits"], stdout=output)
        wait_until(lambda: Path("job").read_text().count("ready") == 4, "the ranks run")
        self.start_script("ranks", "attach", "1.7")
        self.assertIn("Cannot find the Slurm step 1.7", self.finish(2))
        look = ("expect stacks contains [1-3] MPI_Barrier; expect across numbers[1] contains [0-3] 10; ranks; "
                "expect array numbers rank 3 contains 3 10 20; break waits.c:19; continue; wait running")
        for target, end in (("1.0", "pause; detach"), (job.pid, "echo quits")):
            self.start_script(f"{look}; {end}", "attach", target)
            self.assertEqual(re.findall(r"(?m)^\[\d\] .* on (\w+)$", self.finish()), sorted(NODES * 2))
        self.start_script(f"{look}; {until('running')}", "attach", "1.0")
        self.reach("running")
        self.process.kill()
        for name in NODES:
            wait_until(lambda: not self.cluster.on(name, "pgrep 'gdb|stopline'; true"), "the gdbs have detached")
        Path("go").touch()
        self.assertEqual(job.wait(60), 0)
        self.assertEqual(Path("job").read_text().count("done"), 4)

    def test_srun_after_exit(self):
        os.environ.update(self.cluster.start_slurm())
        self.start_script("start; continue; wait exited; checkpoints; undo; expect checkpoints 3 contains in the past; "
                          "redo; show 3; rollback; expect checkpoints 3 contains in the past",
                          "--rewind", "checkpoint", "srun", "-N", 2, "-n", 4, BUILD / "demo/ring")
        self.assertIn("job ended: the launcher exited with code 0", self.finish())
        self.expect_clean()
        # This script ends while the agents are retiring.
        self.start_script("run; wait exited", "srun", "-N", 2, "-n", 4, BUILD / "demo/ring")
        self.assertIn("job ended: the launcher exited with code 0", self.finish())

    def test_srun_options(self):
        """--bcast would copy the agent away from its seeker."""
        os.environ.update(self.cluster.start_slurm(), SLURM_BCAST="/tmp/other")
        self.start_script("run; wait exited; show 3; rollback; focus 3; reverse-next; reverse-next; "
                          "expect where 3 ring.c:29",
                          "srun", "--bcast=/tmp/ring", "--cpu_bind=none", "-N", 2, "-n", 4, BUILD / "demo/ring")
        self.finish()

    def test_salloc(self):
        os.environ.update(self.cluster.start_slurm())
        del os.environ["OMPI_MCA_plm_rsh_agent"], os.environ["PRTE_MCA_plm_ssh_agent"]
        self.story("-n", 4, *ROWS, inside=["salloc", "-N", 2, "-n", 4])

    def test_sbatch_cancelled(self):
        os.environ.update(self.cluster.start_slurm())
        job = subprocess.check_output(
            ["sbatch", "--parsable", "-N2", "-n4", "-o", "out", "--wrap",
             f"'{STOPLINE}' record srun '{BUILD}/tests/programs/longrun' 10 10 stay"], text=True).strip()
        wait_until(lambda: Path("out").exists() and Path("out").read_text().count("stays") == 4, "all ranks wait")
        subprocess.check_call(["scancel", job])
        wait_until(Path("run.stopline").exists, "the recording is written")
        self.start(STOPLINE, "info", "run.stopline")
        printed = self.finish()
        self.assertIn("node1  ranks 0,1\n  node2  ranks 2,3", printed)
        self.assertRegex(printed, r"MPI_Wait +40  10 on ranks 0-3")

    def test_sbatch_warning_signal(self):
        """The manual's recipe. Slurm looks at time limits every 30 s, and so sends the warning after 10 to 40 s."""
        os.environ.update(self.cluster.start_slurm())
        Path("batch").write_text("#!/bin/sh\n#SBATCH -N 2 -n 4 -t 3\n#SBATCH --signal=B:USR1@140\n"
                                 f"exec '{STOPLINE}' record -o \"$SLURM_JOB_ID.stopline\" srun "
                                 f"'{BUILD}/tests/e2e/processes/openmpi/counts_signals' restart\n")
        job = subprocess.check_output(["sbatch", "--parsable", "batch"], text=True).strip()
        wait_until(Path("parent").exists, "the ranks run")
        subprocess.check_call(["scancel", "--signal=USR2", job])  # to every process of the step
        wait_until(Path(f"{job}.stopline").exists, "the recording is written", 150)
        self.assertEqual(Path("restart.dat").read_text(), "10\n")
        self.assertEqual([sorted(Path(f"signals.{rank}").read_text().split()) for rank in range(4)], [["10", "12"]] * 4)
        self.start(STOPLINE, "info", f"{job}.stopline")
        self.assertRegex(self.finish(), r"whole +yes(?s:.*)MPI_Finalize +4 ")

    def test_sbatch_replayed(self):
        """The manual's recipe, replayed outside its allocation."""
        os.environ.update(self.cluster.start_slurm())
        subprocess.check_call(["sbatch", "--wait", "-N2", "-n4", "-o", "out", "--wrap",
                               f"'{STOPLINE}' record srun -o job.out '{BUILD}/demo/ring'"], timeout=120)
        for launcher in ([], ["--launcher", "mpiexec.openmpi", "--launcher-args", "--hostfile hosts"]):
            self.start_script("show 3; rollback; continue; wait exited; expect compared contains identical",
                              "open", "run.stopline", *launcher)
            self.assertNotIn("job.out", self.finish())
            self.assertEqual(Path("job.out").read_text(), "token = 30 after 5 rounds\n")

    def test_slurm_memory_limit(self):
        """Slurm adds up the resident memory of all checkpoints, although they share it.
        The job stays in the past for two of Slurm's sampling periods."""
        os.environ.update(self.cluster.start_slurm(*KILLS_BY_RSS), STOPLINE_REWIND="checkpoint")
        for options in (["srun", "--mem=800M"], ["--checkpoint-memory", "10G", "srun", "-c2", "--mem-per-cpu=400M"]):
            self.start_script(f"break {line_of('big.c', 'LATE')}; run; wait; rollback; expect print step rank 0 = 149; "
                              "sleep 2; present; delete all; continue; wait exited; output",
                              "--checkpoint-interval", "10events", *options, "-N2", "-n2", PROGRAMS / "big", 100, 150,
                              1, 20)
            self.assertEqual(self.finish().count("finished 150 steps"), 2)

    def test_slurm_kill_is_explained(self):
        os.environ.update(self.cluster.start_slurm(*KILLS_BY_RSS))
        self.start_script("run; wait exited", "srun", "--mem=200M", "-N2", "-n2", PROGRAMS / "big", 300, 3000, 1, 20)
        self.process.wait(200)
        self.assertRegex(Path("printed").read_text(),
                         "error: The batch system has ended the job: .*xceeded.*memory limit.*Ask for more memory")

    def test_windows(self):
        """Rank 2's left neighbour is on the other host, so its writes are found by comparing."""
        os.environ.update(OMPI_MCA_osc="^ucx,sm", STOPLINE_REWIND="checkpoint")
        for flavor in ("create", "allocate", "dynamic"):
            self.start_script(f"break {line_of('windows.c', 'LATE')}; run; wait; delete all; print sums[4] rank 2; "
                              f"origin cells[12] rank 2; expect where 1 {line_of('windows.c', 'OUTGOING')}; "
                              "expect print step * 10 + i rank 1 = 52; present; focus 2; "
                              f"break {line_of('windows.c', 'STEP')} if step == 4; reverse-continue; print sum rank 2",
                              "--checkpoint-interval", "100events", *MPIEXEC, PROGRAMS / "windows", flavor, 6, 40000)
            live, past = re.findall(r"^\[2\] sum\S* = (.*)", self.finish(), re.M)
            self.assertEqual(past, live)

    def test_record(self):
        self.start(STOPLINE, "record", *MPIEXEC, BUILD / "demo/ring")
        self.assertEqual(self.finish(), "token = 30 after 5 rounds\n")
        self.start_script("times; show 3; rollback; expect ranks contains on node2", "open", "run.stopline")
        self.expect_one_clock(self.finish(), 20)

    def test_files(self):
        """Each rank appends to a shared file and to one in its node's /tmp."""
        subprocess.check_call(["mpicc.openmpi", "-g", HERE / "appends.c", "-o", "appends"])
        for way in ("checkpoint", "rerun"):
            os.environ["STOPLINE_REWIND"] = way
            self.start_script("break appends.c:22 if step == 2; run; wait; rollback; rollback; delete all; "
                              "continue; wait exited", *MPIEXEC, "./appends", way, f"/tmp/{way}")
            printed = self.finish()
            self.assertEqual(Path(way).read_text(), "0000111122223333", f"{way}: {os.listdir()}\n{printed}")
            self.assertEqual([self.cluster.on(name, f"cat /tmp/{way}") for name in NODES], ["00112233"] * 2)

    def test_unreachable(self):
        self.start_script("run; wait within 40", "--listen", f"{UNREACHABLE}:7000", *MPIEXEC, *ROWS)
        self.assertRegex(self.finish(1), rf"error: The agent of rank \d on node\d cannot reach Stopline at "
                                         rf"{UNREACHABLE}:7000 \(Network is unreachable\).*--listen")

    def test_dropped_greeting(self):
        """An agent comes again if it is dropped late, but not if it is dropped at once."""
        with socket.create_server(("127.0.0.1", 7000)) as listener:
            listener.settimeout(60)
            self.start("env", "PMI_RANK=0", "STOPLINE_CONNECT=127.0.0.1:7000", "STOPLINE_TOKEN=word",
                       BUILD / "bin/stopline-agent", "true")
            for delay in (5, 0):
                with listener.accept()[0] as agent:
                    agent.settimeout(60)
                    self.assertIn(b"\x05\x04word", agent.recv(65536))  # the first field of its Hello
                    time.sleep(delay)  # the debugger's limit itself
            self.assertIn("the window closed the connection", self.finish(1))

    def test_late_route(self):
        """The agents' first attempts fail."""
        self.start_script(f"{HANG}; pause; expect print rows rank 3 = 8", "--listen", f"{UNREACHABLE}:7000",
                          *MPIEXEC, *ROWS)
        for name in NODES:
            wait_until(lambda: self.cluster.on(name, "pgrep -c stopline-agent; true") == "2\n", "the agents run")
        time.sleep(2)  # the outage itself
        for name in NODES:
            self.cluster.on(name, f"ip route add {UNREACHABLE} via {ADDRESSES['front']}")
        self.finish()

    def test_outage(self):
        self.start_script(f"{HANG}; pause; {until('unplugged')}; print rows rank 3 within 90; show 3; rollback",
                          *MPIEXEC, *ROWS)
        self.reach("unplugged")
        self.cluster.plug("node2", False)
        Path("unplugged").touch()
        time.sleep(30)  # the outage itself
        self.cluster.plug("node2", True)
        self.assertIn("[3] rows = 8", self.finish())

    def test_dead_node(self):
        os.environ.update(self.cluster.start_slurm(), STOPLINE_LINK_TIMEOUT="3")
        self.start_script(f"{HANG}; pause; echo paused; expect state 2-3 lost within 30; ranks; "
                          "expect print rows rank 0-1 = 8; expect stack 1 contains take_rows",
                          "srun", "-N", 2, "-n", 4, *ROWS)
        self.reach("paused")
        self.cluster.power_off("node2")
        self.assertIn("The host node2 of rank 3 no longer answers", self.finish())
        self.expect_clean(["node1"])

    def test_debugger_disappears(self):
        """node2 is cut off, so only its own timeout tells it."""
        os.environ["STOPLINE_LINK_TIMEOUT"] = "3"
        self.start_script(f"{HANG}; pause; {until('paused')}", *MPIEXEC, *ROWS)
        self.reach("paused")
        self.cluster.plug("node2", False)
        self.expect_clean(["node2"])
        self.process.kill()
        self.expect_clean()

    def relay_of(self, node):
        """Its pid, and the rank and pid of the agent that has started it."""
        relay = int(self.cluster.on(node, "pgrep -x stopline-relay"))
        ranks = {pid: int(re.search(r"OMPI_COMM_WORLD_RANK=(\d)", self.cluster.on(node, f"cat /proc/{pid}/environ"))[1])
                 for pid in [relay, *map(int, self.cluster.on(node, "pgrep -x stopline-agent").split())]}
        rank = ranks.pop(relay)
        return relay, rank, next(pid for pid in ranks if ranks[pid] == rank)

    def connections(self):
        """The nodes that they come from."""
        peers = subprocess.check_output(["ss", "-Htn", "state", "established", "sport = :7000"], text=True)
        return [name for name in NODES for _ in range(peers.count(f"{ADDRESSES[name]}:"))]

    def test_relay(self):
        """Each node has one connection. It serves the owner's agents only, and outlives the first of them."""
        self.start_script(f"{HANG}; pause; {until('paused')}; ranks; -across rows; stacks",
                          "--listen", "cluster:7000", *MPIEXEC, *ROWS)
        self.reach("paused")
        self.assertEqual(self.connections(), NODES)
        _, rank, agent = self.relay_of("node2")
        name = re.search(r"@(stopline-relay-\w+)", self.cluster.on("node2", "cat /proc/net/unix"))[1]
        Path("visit.py").write_text(VISITOR)
        self.assertEqual(self.cluster.on("node2", f"python3 {SHARED}/visit.py {name} 65534"), "closed\n")
        self.assertEqual(self.cluster.on("node2", f"python3 {SHARED}/visit.py {name} 0"), "greeted\nclosed\n")
        daemon = int(self.cluster.on("node2", f"ps -o ppid= {agent}"))
        self.cluster.on("node2", f"kill -STOP {daemon}; kill -KILL {agent}")  # the launcher would end the job
        Path("paused").touch()
        wait_until(lambda: "> stacks\n[" in Path("printed").read_text(), "the other ranks answer")
        self.cluster.on("node2", f"kill -CONT {daemon}")
        self.process.wait(200)
        printed = Path("printed").read_text()
        self.assertIn(f"The agent of rank {rank} on node2 has ended", printed)
        self.assertIn(f"[{'0,1,3' if rank == 2 else '0-2'}] 8\n", printed)
        self.expect_clean()

    def test_status_of_a_relay(self):
        """The debugger reads only ranks that have moved, and only the status of their hosts tells it so."""
        subprocess.check_call(["mpicc.openmpi", "-g", HERE / "late_hang.c", "-o", "late_hang"])
        self.start_script("run; findings wait", "--listen", "cluster:7000", *MPIEXEC, "./late_hang")
        self.assertIn("Deadlock: ranks 0-3 wait in MPI_Recv (late_hang.c:12", self.finish())
        self.expect_clean()

    def test_many_ranks(self):
        """Each of the three hosts has 32 ranks. After 30 barriers, the ring has the events 63 to 68.

        One more message has 69 and 70. A stop loads the last 16 events, which decide all but the last frontier.
        """
        def places(*groups):
            """Each group is a place and its ranks. The last place is that of all other ranks."""
            *named, others = groups
            return [next((place for place, ranks in named if rank in ranks), others) for rank in range(96)]

        def listed(verb):
            """The places in each answer to the verb."""
            answers = re.findall(rf"(?m)^> {verb}\n((?:[^>].*\n)*)", printed)
            return [re.findall(r"(?m)^ *\[\d+\].*? ((?:before|after) \d+)", answer) for answer in answers]

        def loaded_from(log):
            """The first loaded event of rank 0, whenever that has changed."""
            starts = re.findall(r"load: rank 0 starts at event (\d+)", Path(log).read_text())
            return [int(event) for event, _ in itertools.groupby(["1", *starts])][1:]

        Path("hosts").write_text("".join(f"{name} slots=32\n" for name in ADDRESSES))
        os.environ["STOPLINE_RECENT_EVENTS"] = "16"
        self.start_script("break sleepy_ring.c:27; run; wait stopped; print token; print size; delete 1; next; ranks; "
                          "focus 40; rollback; ranks; undo; ranks; focus all; "
                          "point 0 66 after; frontier past; frontier future; stopline past; go; ranks; "
                          "print token rank 0; undo; ranks; shell cp log partial; point 0 6 after; frontier past",
                          "--wait", 600, "--debug-log", "log", "--listen", "cluster:7000", "mpiexec.openmpi",
                          "--hostfile", "hosts", "-n", 96, BUILD / "tests/e2e/scale/sleepy_ring", 30)
        self.process.wait(900)
        printed = self.finish()
        tokens = [(int(rank), int(token)) for rank, token in re.findall(r"\[(\d+)\] token = (\d+)", printed)]
        after_ring = {rank: (rank - 3) % 96 for rank in range(96)} | {41: 37}
        self.assertEqual(tokens, [*after_ring.items(), (0, 94)], printed)
        self.assertEqual(printed.count("size = 96\n"), 96)
        self.assertEqual([printed.count(f" on {name}\n") for name in NODES], [5 * 32] * 2)
        present = places(("after 70", [40, 41]), "after 68")
        rolled_back = places(("before 69", [40, 41]), "after 68")
        past = places("after 66")  # each round joins the whole ring
        self.assertEqual(listed("ranks"), [present, rolled_back, present, past, present])
        self.assertEqual(listed("frontier past"), [past, places("after 6")])
        self.assertEqual(listed("frontier future"), [places(("after 66", [0]), "before 67")])
        self.assertEqual((loaded_from("partial"), loaded_from("log")), ([53], [53, 5, 1]))
        sharing = re.findall(r'one line of (\d+) gdbs\n[^\n]*\^done,value="96"', Path("log").read_text())
        self.assertEqual(sum(map(int, sharing)), 96)
        self.assertLess(len(sharing), 96)
        print(f"the value of size has come in {len(sharing)} frames")
        self.expect_clean()

    def test_relay_outlives_a_recorded_rank(self):
        subprocess.check_call(["mpicc.openmpi", "-g", HERE / "chatter.c", "-o", "chatter"])
        self.start(STOPLINE, "record", "--listen", "cluster:7000", *MPIEXEC, "./chatter")
        wait_until(lambda: Path("printed").read_text().count("ready") == 4, "the ranks run")
        relay, rank, agent = self.relay_of("node2")
        Path("go").touch()
        Path(f"leave.{rank}").touch()
        wait_until(lambda: str(agent) not in self.cluster.on("node2", "pgrep -x stopline-agent").split(), "it exits")
        self.assertEqual(self.cluster.on("node2", "pgrep -x stopline-relay"), f"{relay}\n")
        self.assertEqual(self.connections(), NODES)
        for other in range(4):
            Path(f"leave.{other}").touch()
        self.finish()
        self.start(STOPLINE, "info", "run.stopline")
        self.assertRegex(self.finish(), r"whole +yes(?s:.*)MPI_Barrier +44 ")
        self.expect_clean()

    def test_killed_relay(self):
        """It dies with output and a Pause on their way."""
        subprocess.check_call(["mpicc.openmpi", "-g", HERE / "chatter.c", "-o", "chatter"])
        self.start_script("run; expect output 2 contains ready within 60; expect output 3 contains ready within 60; "
                          "echo ready; expect output 0 contains line 4999 within 60; pause; echo paused; "
                          "shell cat counted; continue; wait exited; output 2; output 3",
                          "--listen", "cluster:7000", *MPIEXEC, "./chatter")
        os.mkfifo("counted")
        self.reach("ready")
        relay = self.relay_of("node2")[0]
        self.cluster.on("node2", f"kill -STOP {relay}")
        Path("go").touch()
        self.reach("> pause")
        self.cluster.on("node2", f"kill -KILL {relay}")
        self.reach("paused")
        self.assertEqual(self.connections(), ["node1", "node2", "node2"])
        for rank in range(4):
            Path(f"leave.{rank}").touch()
        Path("counted").write_text("")
        lines = re.findall(r"line (\d+)", self.finish().split("> output 2")[1])
        self.assertEqual(list(map(int, lines)), [*range(5000)] * 2)
        self.expect_clean()

    def agent_with(self, secret, port):
        return self.cluster.on("node2", f"PMI_RANK=0 STOPLINE_CONNECT=tls/{ADDRESSES['front']}:{port} "
                                        f"STOPLINE_TOKEN={secret} '{BUILD}/bin/stopline-agent' true 2>&1; true")

    def test_secret(self):
        self.start_script(f"{HANG}; pause; {until('paused')}; expect print rows rank 3 = 8",
                          "--listen", "cluster:7000", *MPIEXEC, *ROWS)
        self.reach("paused")
        launcher = int(subprocess.check_output(["pgrep", "-P", str(self.process.pid), "mpiexec"]))
        secret = re.search(r"STOPLINE_TOKEN=(\w{64})", Path(f"/proc/{launcher}/environ").read_text())[1]
        self.assertNotIn(secret, subprocess.check_output(["ps", "-eww", "-o", "args"], text=True))
        self.assertIn("authentication failed", self.agent_with("0" * 64, 7000))
        for greeting in (b"", b"SL plain text"):
            with socket.create_connection((ADDRESSES["front"], 7000), timeout=20) as stranger:
                stranger.sendall(greeting)
                self.assertEqual(stranger.recv(1), b"")
        # A listener with a certificate of its own, but without the secret.
        subprocess.run("openssl req -x509 -newkey ed25519 -nodes -subj /CN=front -keyout key -out certificate".split(),
                       check=True, capture_output=True)
        with subprocess.Popen("openssl s_server -key key -cert certificate -accept 7001 -naccept 1".split(),
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as impostor:
            wait_until(lambda: b":7001" in subprocess.check_output(["ss", "-ltn"]), "the listener is up")
            self.assertIn("authentication failed", self.agent_with(secret, 7001))
            self.assertNotIn(secret.encode(), impostor.communicate(timeout=20)[0])
        Path("paused").touch()
        self.finish()


become_front()
unittest.main(warnings="ignore")
