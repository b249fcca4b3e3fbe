"""Grey JPEG files of any size, written without an encoder so that they cost no time."""
import math
import struct


def _segment(marker, content):
    return struct.pack(">BBH", 0xFF, marker, len(content) + 2) + content


def _first_scan(width, height):
    """Each Huffman table has the one code 0: "no difference", and "16,384 empty blocks"."""
    one_code = b"\1" + bytes(15)
    return (
        _segment(0xDB, b"\0" + b"\1" * 64)
        + _segment(0xC2, struct.pack(">BHH", 8, height, width) + b"\1\1\x11\0")
        + _segment(0xC4, b"\0" + one_code + b"\0\x10" + one_code + b"\xe0")
        + _segment(0xDA, b"\1\1\0\0\0\0")
        + bytes(math.ceil(width / 8) * math.ceil(height / 8) // 8 + 1)
    )


def photo_jpeg(width, height, orientation=1):
    exif = b"Exif\0\0MM" + struct.pack(">HIHHHIH6x", 42, 8, 1, 0x112, 3, 1, orientation)
    return b"\xff\xd8" + _segment(0xE1, exif) + _first_scan(width, height) + b"\xff\xd9"


def many_scans_jpeg():
    """36 KB that make a decoder pass over 16 megapixels 90 times."""
    refinement = _segment(0xDA, b"\1\1\0\1\x3f\x10") + bytes(30)
    return b"\xff\xd8" + _first_scan(4096, 4096) + refinement * 90 + b"\xff\xd9"


def size_of(file):
    """(width, height) of a PNG or a progressive JPEG."""
    if file.startswith(b"\x89PNG"):
        return struct.unpack_from(">II", file, 16)
    return struct.unpack_from(">HH", file, file.index(b"\xff\xc2") + 5)[::-1]
