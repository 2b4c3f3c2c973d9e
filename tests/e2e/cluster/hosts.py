"""Three hosts made of namespaces: `front`, where the test runs, and `node1` and `node2`.

Each has its own network, host name, /tmp and /dev/shm. The nodes also have their own pids and monotonic clock.
Nothing can reach the machine's real network, and the kernel ends every process when the test ends.
"""
import os
import shutil
import socket
import subprocess
import sys
import time
from pathlib import Path

SHARED = Path("/run/shared")
ADDRESSES = {"front": "192.0.2.1", "node1": "192.0.2.11", "node2": "192.0.2.12"}
NODES = ["node1", "node2"]
UNREACHABLE = "198.51.100.1"  # the front's first address, on a network that the nodes lack
NAMESPACES = ["--net", "--uts", "--ipc", "--pid", "--fork", "--kill-child", "--mount-proc"]


def shell(script):
    subprocess.run(["sh", "-ec", script], check=True, timeout=60)


def wait_until(condition, what, seconds=60):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, f"not within {seconds} s: {what}"
        time.sleep(0.05)
    return result


def become_front():
    """Runs this script again inside the front's namespaces."""
    if "STOPLINE_TEST_FRONT" in os.environ:
        return
    if os.geteuid() != 0 or subprocess.run(["unshare", *NAMESPACES, "--time", "true"]).returncode != 0:
        print("skipped: making hosts from namespaces needs root")
        sys.exit(77)
    os.environ["STOPLINE_TEST_FRONT"] = "1"
    # The shell is process 1 and reaps orphans.
    os.execvp("unshare", ["unshare", *NAMESPACES, "bash", "-c", '"$@"; exit', "init", sys.executable, *sys.argv])


class Cluster:
    def __init__(self, visible):
        """The folders `visible` are shared by all hosts, even if they are below /tmp."""
        shell(f"mount -t tmpfs tmpfs /run; mkdir {SHARED}")
        private = "mount -t tmpfs tmpfs /tmp; mount -t tmpfs tmpfs /dev/shm; mount -t sysfs sysfs /sys"
        for number, folder in enumerate(path for path in visible if path.is_relative_to("/tmp")):
            shell(f"mkdir /run/{number}; mount --bind '{folder}' /run/{number}")
            private += f"; mkdir -p '{folder}'; mount --bind /run/{number} '{folder}'"
        socket.sethostname("front")
        names = {"localhost": "127.0.0.1", **ADDRESSES}
        Path("/run/hosts").write_text("".join(f"{address} {name}\n" for name, address in names.items()))
        shell(f"""{private}; mount --bind /run/hosts /etc/hosts; ip link set lo up
                  ip link add other type veth peer name other2; ip address add {UNREACHABLE}/24 dev other
                  ip link set other up; ip link set other2 up
                  ip link add cluster type bridge; ip address add {ADDRESSES['front']}/24 dev cluster
                  ip link set cluster up""")
        self.ssh = Path("/run/remote-shell")
        self.ssh.write_text('#!/bin/sh\nhost=$1; shift\n'
                            'exec nsenter --all --root --wd --target "$(cat /run/$host.pid)" '
                            f'env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME={SHARED} sh -c "$*"\n')
        self.ssh.chmod(0o755)
        self.nodes = {name: self.add_node(name, private, 1000 * (number + 1)) for number, name in enumerate(NODES)}

    def add_node(self, name, private, clock_offset):
        node = subprocess.Popen(["unshare", *NAMESPACES, "--time", f"--monotonic={clock_offset}", "bash", "-ec",
                                 f"{private}; hostname {name}; touch /run/{name}.up; sleep infinity; exit"])
        wait_until(Path(f"/run/{name}.up").exists, f"{name} is up")
        pid = int(subprocess.check_output(["ps", "-o", "pid=", "--ppid", str(node.pid)]))
        Path(f"/run/{name}.pid").write_text(str(pid))
        shell(f"ip link add {name} type veth peer name cluster netns {pid}; ip link set {name} master cluster up")
        self.on(name, f"ip link set lo up; ip address add {ADDRESSES[name]}/24 dev cluster; ip link set cluster up")
        return node

    def on(self, name, command):
        return subprocess.check_output([self.ssh, name, command], text=True, timeout=60)

    def plug(self, name, plugged):
        shell(f"ip link set {name} {'up' if plugged else 'down'}")

    def power_off(self, name):
        self.plug(name, False)
        self.nodes[name].kill()

    def leftovers(self, name):
        """The job's processes and shared-memory files."""
        return self.on(name, "ps -e -o stat=,comm= | grep -E '^[^Z].* (stopline|gdb|rows)'; ls /dev/shm").strip()

    def start_slurm(self, *settings, front_computes=False):
        """Returns the environment for Slurm's commands."""
        nodes = [*NODES, "front"] if front_computes else list(NODES)
        assert shutil.which("slurmd"), "install slurmctld, slurmd and munge (tests/run --long does)"
        configuration = SHARED / "slurm.conf"
        configuration.write_text("\n".join([
            "ClusterName=test", "SlurmctldHost=front", "SlurmUser=root", "AuthInfo=socket=/run/munge/socket",
            "StateSaveLocation=/run/slurm", "SlurmdSpoolDir=/tmp/slurmd", "SlurmdPidFile=/tmp/slurmd.pid",
            "SlurmctldLogFile=/run/slurmctld.log", "SlurmdLogFile=/run/%n.log", "ProctrackType=proctrack/linuxproc",
            "TaskPlugin=task/none", "MpiDefault=pmix", "SlurmdParameters=config_overrides", "MailProg=/bin/true",
            "SchedulerParameters=batch_sched_delay=0", f"NodeName={','.join(nodes)} CPUs=2 RealMemory=4000",
            "PartitionName=all Nodes=ALL Default=YES", *settings, ""]))
        (SHARED / "cgroup.conf").write_text("CgroupPlugin=cgroup/v1\n")
        shell(f"""mkdir /run/munge /run/slurm; cd /run/munge; mungekey --create --keyfile=$PWD/key
                  munged --force --key-file=$PWD/key --socket=$PWD/socket --log-file=$PWD/log --pid-file=$PWD/pid \
                      --seed-file=$PWD/seed
                  slurmctld -f {configuration}""")
        for name in NODES:
            self.on(name, f"mkdir /tmp/slurmd; slurmd -f {configuration}")
        if front_computes:
            shell(f"mkdir /tmp/slurmd; slurmd -f {configuration}")
        environment = {"SLURM_CONF": str(configuration)}
        wait_until(lambda: subprocess.run(["sinfo", "-h", "-o", "%t %D"], env=environment, capture_output=True,
                                          text=True, timeout=60).stdout == f"idle {len(nodes)}\n", "all are idle")
        return environment
