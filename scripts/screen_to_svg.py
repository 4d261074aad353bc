#!/usr/bin/env python3
"""Makes a picture of a terminal's screen, with its colours:

    tmux capture-pane -ep | scripts/screen_to_svg.py >docs/monitor.svg

Frames, bars and the dots of the chart are drawn as shapes, since fonts differ much in these characters.
"""

import re
import sys
from itertools import groupby
from typing import Iterator, NamedTuple
from xml.sax.saxutils import escape

COLUMN, ROW, MARGIN = 8, 17, 12
PAPER, INK = "#16181d", "#d8dee9"
COLORS = [PAPER, "#ef7680", "#98c379", "#e5c07b", "#6cb2f0", "#d08be4", "#5fc1cf", INK]
# Lines from the centre of a cell to its left, right, upper and lower edge, and round corners.
FRAMES = {"─": "lr", "│": "ud", "┤": "udl"}
CORNERS = {"╭": "rd", "╮": "ld", "╰": "ru", "╯": "lu"}
BRAILLE = 0x2800
DOTS = [(0, 0), (0, 1), (0, 2), (1, 0), (1, 1), (1, 2), (0, 3), (1, 3)]  # column and row, by bit


class Look(NamedTuple):
    color: str = INK
    bold: bool = False
    dim: bool = False
    reversed: bool = False


class Cell(NamedTuple):
    x: int
    y: int
    char: str
    look: Look


def cube_color(number: int) -> str:
    """The colours 16 to 231 of a terminal have six levels of red, green and blue."""
    levels = ["00", "5f", "87", "af", "d7", "ff"]
    return "#" + "".join(levels[(number - 16) // step % 6] for step in (36, 6, 1))


def change(look: Look, codes: str) -> Look:
    """The look after the control sequence `ESC [ codes m`."""
    for of_256, number in re.findall(r"(38;5;)?(\d+)", codes or "0"):
        code = int(number)
        if of_256:
            look = look._replace(color=cube_color(code))
        elif code == 0:
            look = Look()
        elif code in (1, 2, 22):
            look = look._replace(bold=code == 1 or (look.bold and code == 2), dim=code == 2 or (look.dim and code == 1))
        elif code in (7, 27):
            look = look._replace(reversed=code == 7)
        elif 30 <= code <= 37:
            look = look._replace(color=COLORS[code - 30])
        elif code == 39:
            look = look._replace(color=INK)
    return look


def cells(screen: str) -> Iterator[Cell]:
    look = Look()
    for row, line in enumerate(screen.splitlines()):
        column = 0
        for codes, char in re.findall(r"\x1b\[([\d;]*)m|([^\x1b])", line):
            if not char:
                look = change(look, codes)
                continue
            yield Cell(MARGIN + column * COLUMN, MARGIN + row * ROW, char, look)
            column += 1


def frame(c: Cell) -> str:
    x, y = c.x + COLUMN // 2, c.y + ROW // 2
    ends = {"l": f"{c.x} {y}", "r": f"{c.x + COLUMN} {y}", "u": f"{x} {c.y}", "d": f"{x} {c.y + ROW}"}
    if c.char in CORNERS:
        start, end = tuple(CORNERS[c.char])
        return f"M{ends[start]}Q{x} {y} {ends[end]}"
    if c.char == "─":
        return f"M{ends['l']}h{COLUMN}"
    return "".join(f"M{x} {y}L{ends[side]}" for side in FRAMES[c.char])


def mark(c: Cell) -> str:
    if c.char == "■":
        return f"M{c.x + 1} {c.y + 5}h6v7h-6z"
    if c.char == "▲":
        return f"M{c.x + 1} {c.y + 12}h6l-3-7z"
    dots = [dot for bit, dot in enumerate(DOTS) if (ord(c.char) - BRAILLE) >> bit & 1]
    return "".join(f"M{c.x + column * 4} {c.y + 1 + row * ROW // 4}h3v3h-3z" for column, row in dots)


def text(run: list[Cell]) -> str:
    look, chars = run[0].look, "".join(c.char for c in run).replace(" ", "\u00a0")  # browsers join blanks
    style = f' fill="{PAPER if look.reversed else look.color}"'
    style += ' font-weight="bold"' if look.bold else ""
    style += ' opacity="0.6"' if look.dim else ""
    return (
        f'<text x="{run[0].x}" y="{run[0].y + 13}" textLength="{len(run) * COLUMN}"'
        f' lengthAdjust="spacingAndGlyphs"{style}>{escape(chars)}</text>'
    )


def kind(c: Cell) -> tuple[str, int, Look]:
    is_mark = c.char in "■▲" or BRAILLE <= ord(c.char) < BRAILLE + 256
    shape = "frame" if c.char in FRAMES or c.char in CORNERS else "mark" if is_mark else "text"
    return shape, c.y, c.look


def main() -> None:
    screen = list(cells(sys.stdin.read()))
    width = max(c.x for c in screen) + COLUMN + MARGIN
    height = max(c.y for c in screen) + ROW + MARGIN
    backgrounds, shapes, texts = [], [], []
    for (shape, y, look), group in groupby(screen, kind):
        run = list(group)
        if look.reversed:
            box = f'x="{run[0].x}" y="{y}" width="{len(run) * COLUMN}" height="{ROW}"'
            backgrounds.append(f'<rect {box} fill="{look.color}"/>')
        if shape == "frame":
            style = f'fill="none" stroke="{look.color}" opacity="{0.3 if look.dim else 0.8}"'
            shapes.append(f'<path d="{"".join(map(frame, run))}" {style}/>')
        elif shape == "mark":
            shapes.append(f'<path d="{"".join(map(mark, run))}" fill="{PAPER if look.reversed else look.color}"/>')
        elif not all(c.char == " " for c in run):
            texts.append(text(run))
    print(f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}">')
    print(f'<rect width="100%" height="100%" rx="6" fill="{PAPER}"/>')
    print("\n".join(['<g transform="translate(0.5 0.5)">', *backgrounds, *shapes, "</g>"]))
    print("\n".join(['<g font-family="monospace" font-size="13.3">', *texts, "</g>", "</svg>"]))


if __name__ == "__main__":
    main()
