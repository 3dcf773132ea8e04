"""Plots as small SVG documents."""

import math
from collections.abc import Mapping, Sequence
from html import escape

from peers.rounds import Ratio

COLOURS = ("#0072b2", "#d55e00", "#009e73", "#cc79a7")
WIDTH = 720


def ratios(lines: Mapping[str, Mapping[str, Ratio]]) -> str:
    """For each line and engine a dot at the median and a stroke over the range, on a logarithmic axis."""
    found = [ratio for by_engine in lines.values() for ratio in by_engine.values()]
    engines = list(dict.fromkeys(engine for by_engine in lines.values() for engine in by_engine))
    low = math.floor(math.log2(min(0.5, *(ratio.lowest for ratio in found))))
    high = math.ceil(math.log2(max(2, *(ratio.highest for ratio in found))))
    left, top, pitch = 320, 30, 22
    bottom = top + pitch * len(lines)

    def x(value: float) -> float:
        return left + (WIDTH - 20 - left) * (math.log2(value) - low) / (high - low)

    parts = _legend(engines, left)
    for tick in (2.0**power for power in range(low, high + 1)):
        parts.append(_line([(x(tick), top), (x(tick), bottom)], "#333" if tick == 1 else "#ddd"))
        parts.append(_text(x(tick), bottom + 15, f"{tick:g}" if tick >= 1 else f"1/{1 / tick:g}", "middle"))
    for index, (title, by_engine) in enumerate(lines.items()):
        middle = top + pitch * (index + 0.5)
        parts.append(_text(left - 10, middle + 4, title, "end"))
        for engine, ratio in by_engine.items():
            place = engines.index(engine)
            y = middle + 7 * (place - (len(engines) - 1) / 2)
            parts.append(_line([(x(ratio.lowest), y), (x(ratio.highest), y)], _colour(place)))
            parts.append(_dot(x(ratio.median), y, place))
    return _document(parts, bottom + 25)


def minutes(rates: Mapping[str, Sequence[float]]) -> str:
    """For each engine, its operations per second in each minute."""
    left, top, bottom = 70, 30, 210
    last = max(map(len, rates.values()))
    ceiling = 4000 * (max(map(max, rates.values())) // 4000 + 1)

    def point(minute: int, rate: float) -> tuple[float, float]:
        return left + (WIDTH - 40 - left) * minute / last, bottom - (bottom - top) * rate / ceiling

    parts = _legend(list(rates), left)
    for tick in (ceiling * quarter / 4 for quarter in range(5)):
        parts.append(_line([point(0, tick), point(last, tick)], "#ddd"))
        parts.append(_text(left - 8, point(0, tick)[1] + 4, f"{tick:,.0f}/s", "end"))
    for minute in range(0, last + 1, 5):
        parts.append(_text(point(minute, 0)[0], bottom + 15, f"{minute} min", "middle"))
    for place, series in enumerate(rates.values()):
        parts.append(_line([point(minute, rate) for minute, rate in enumerate(series, 1)], _colour(place)))
    return _document(parts, bottom + 25)


def _colour(place: int) -> str:
    return COLOURS[place % len(COLOURS)]


def _legend(names: Sequence[str], left: int) -> list[str]:
    return [
        _dot(left + 90 * place, 14, place) + _text(left + 90 * place + 8, 18, name, "start")
        for place, name in enumerate(names)
    ]


def _dot(x: float, y: float, place: int) -> str:
    return f'<circle cx="{x:.0f}" cy="{y:.0f}" r="3.5" fill="{_colour(place)}"/>'


def _line(points: Sequence[tuple[float, float]], colour: str) -> str:
    return f'<polyline points="{" ".join(f"{x:.0f},{y:.0f}" for x, y in points)}" fill="none" stroke="{colour}"/>'


def _text(x: float, y: float, text: str, anchor: str) -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}">{escape(text)}</text>'


def _document(parts: Sequence[str], height: int) -> str:
    size = f'width="{WIDTH}" height="{height}"'
    head = f'<svg xmlns="http://www.w3.org/2000/svg" {size} font-family="sans-serif" font-size="12">'
    return "\n".join([head, f'<rect {size} fill="white"/>', *parts, "</svg>\n"])
