"""Finds and changes the images in a recording."""
import struct
import zlib
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import NamedTuple

STAGING = 5
VALUES = 13
DATA_CONTENTS = 18
IMAGE_DATA = 22
IMAGE_END = 23
IMAGE_SPACE = 31
FILE_HEADER_BYTES = 16
HEADER_BYTES = 40
SPACE_ALIGNMENT = 64 << 10


class Chunk(NamedTuple):
    kind: int
    rank: int
    position: int
    begin: int  # of its header
    data: range  # its stored bytes, or the data in an image's space


def chunks_of(contents: bytes) -> Iterator[Chunk]:
    at = FILE_HEADER_BYTES
    while at < len(contents):
        _, kind, rank, _, _, stored, position = struct.unpack_from("<IIiIIIQ", contents, at)
        data = range(at + HEADER_BYTES, at + HEADER_BYTES + stored)
        end = data.stop
        if kind == IMAGE_SPACE:
            start = end + -end % SPACE_ALIGNMENT
            data = range(start, start + position)
            end = data.stop + -data.stop % SPACE_ALIGNMENT
        yield Chunk(kind, rank, position, at, data)
        at = end


def image_places(path: Path, rank: int) -> list[int]:
    """Where the data of each of the rank's images starts in the file."""
    return [chunk.data.start for chunk in chunks_of(path.read_bytes())
            if chunk.rank == rank and (chunk.kind == IMAGE_SPACE or (chunk.kind, chunk.position) == (IMAGE_DATA, 0))]


def stored_chunk(kind: int, rank: int, position: int, data: bytes) -> bytes:
    header = b"SLCK" + struct.pack("<IiIIIQI", kind, rank, 0, len(data), len(data), position, zlib.crc32(data))
    return header + struct.pack("<I", zlib.crc32(header)) + data


def change_descriptions(path: Path, change: Callable[[bytes], bytes]) -> None:
    """Rewrites the description of each image, with correct checksums. An image must be below 64 MiB."""
    contents = path.read_bytes()
    parts = [contents[:FILE_HEADER_BYTES]]
    for chunk in chunks_of(contents):
        data = contents[chunk.data.start:chunk.data.stop]
        if chunk.kind == IMAGE_SPACE:
            parts.append(stored_chunk(IMAGE_DATA, chunk.rank, 0, data))
        elif chunk.kind == IMAGE_END:
            parts.append(stored_chunk(IMAGE_END, chunk.rank, chunk.position, change(zlib.decompress(data))))
        else:
            parts.append(contents[chunk.begin:chunk.data.stop])
    path.write_bytes(b"".join(parts))
