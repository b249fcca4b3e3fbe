"""Grey JPEG files of any size, written without an encoder so that they cost no time."""
import math
import struct


def _segment(marker, content):
    return struct.pack(">BBH", 0xFF, marker, len(content) + 2) + content


def _first_scan(width, height, is_progressive=True):
    """Each Huffman table has the one code 0: "no difference", and "16,384 empty blocks" or "end of block"."""
    one_code = b"\1" + bytes(15)
    frame, symbol, last, bits_per_block = (0xC2, b"\xe0", 0, 1) if is_progressive else (0xC0, b"\0", 63, 2)
    return (
        _segment(0xDB, b"\0" + b"\1" * 64)
        + _segment(frame, struct.pack(">BHH", 8, height, width) + b"\1\1\x11\0")
        + _segment(0xC4, b"\0" + one_code + b"\0\x10" + one_code + symbol)
        + _segment(0xDA, bytes([1, 1, 0, 0, last, 0]))
        + bytes(math.ceil(width / 8) * math.ceil(height / 8) * bits_per_block // 8 + 1)
    )


def photo_jpeg(width, height, orientation=1, is_progressive=False):
    exif = b"Exif\0\0MM" + struct.pack(">HIHHHIH6x", 42, 8, 1, 0x112, 3, 1, orientation)
    return b"\xff\xd8" + _segment(0xE1, exif) + _first_scan(width, height, is_progressive) + b"\xff\xd9"


def costliest_jpeg(extra_rows=0):
    """The largest file, whose coefficients take exactly `max_decoder_bytes`. One more row is refused."""
    return photo_jpeg(6144, 6144 + extra_rows, orientation=6, is_progressive=True).ljust(25_000_000, b"\0")


def many_scans_jpeg():
    """36 KB that make a decoder pass over 16 megapixels 90 times."""
    refinement = _segment(0xDA, b"\1\1\0\1\x3f\x10") + bytes(30)
    return b"\xff\xd8" + _first_scan(4096, 4096) + refinement * 90 + b"\xff\xd9"


def size_of(file):
    """(width, height) of a PNG or a progressive JPEG."""
    if file.startswith(b"\x89PNG"):
        return struct.unpack_from(">II", file, 16)
    return struct.unpack_from(">HH", file, file.index(b"\xff\xc2") + 5)[::-1]
