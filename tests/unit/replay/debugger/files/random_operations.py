"""Performs seeded file operations in the current directory, and prints every result. usage: SEED COUNT"""
import mmap
import os
import random
import stat
import sys
import zlib

draw = random.Random(int(sys.argv[1]))
top = os.getcwd()


def name():
    return "/".join(draw.choices(["d", "e"], k=draw.choice([0, 0, 0, 1, 1, 2])) + [draw.choice("abcfgde")])


def write(path, mode):
    with open(path, mode) as file:
        if mode == "r+b":
            file.seek(0, draw.choice([os.SEEK_SET, os.SEEK_END]))
        return file.write(draw.randbytes(draw.choice([1, 20, 3000])))


def read(path):
    with open(path, draw.choice(["rb", "r+b"])) as file:
        return zlib.crc32(file.read())


def write_mapped(path):
    with open(path, "r+b") as file, mmap.mmap(file.fileno(), 0) as memory:
        memory[0] = (memory[0] + 1) % 256


def attributes(path):
    status = os.lstat(path)
    return status.st_mode, 0 if stat.S_ISDIR(status.st_mode) else status.st_size


def write_inside(path):
    os.chdir(path)
    try:
        return write("a", "ab"), os.path.relpath(os.getcwd(), top)
    finally:
        os.chdir(top)


OPERATIONS = [
    read, read, attributes, write_mapped, write_inside, os.unlink, os.rmdir, os.mkdir, os.readlink,
    lambda path: write(path, "wb"),
    lambda path: write(path, "ab"),
    lambda path: write(path, "xb"),
    lambda path: write(path, "r+b"),
    lambda path: os.truncate(path, draw.choice([0, 5])),
    lambda path: os.rename(path, name()),
    lambda path: os.symlink(name(), path),
    lambda path: os.chmod(path, draw.choice([0o700, 0o755])),
    lambda path: sorted(os.listdir(os.path.dirname(path) or ".")),
]

for _ in range(int(sys.argv[2])):
    number, target = draw.randrange(len(OPERATIONS)), name()
    try:
        result = OPERATIONS[number](target)
    except (OSError, ValueError):
        result = "fails"
    print(number, target, result)
