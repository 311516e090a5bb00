#!/usr/bin/env python3
"""Draws the results of run.py as SVG: speed against recall, with one panel per data set.

usage: chart.py RESULTS.json CHART.svg
"""

import html
import json
import math
import sys

# engine: (label, colour, dash pattern). The colours are distinguishable with colour blindness.
STYLES = {
    "grape": ("Grape", "#6a1b9a", "none"),
    "grape-partitions": ("Grape, no graph", "#6a1b9a", "5 3"),
    "symphonyqg": ("SymphonyQG", "#d55e00", "none"),
    "symphonyqg-8bit": ("SymphonyQG 8-bit", "#d55e00", "2 2"),
    "rabitq-ivf": ("RaBitQ IVF", "#d55e00", "5 3"),
    "lorann": ("LoRANN", "#e69f00", "5 3"),
    "scann": ("ScaNN", "#009e73", "5 3"),
    "faiss-fastscan": ("faiss fast-scan", "#0072b2", "5 3"),
    "faiss-hnsw": ("faiss HNSW", "#56b4e9", "none"),
    "hnswlib": ("hnswlib", "#444444", "none"),
    "usearch": ("usearch", "#e69f00", "none"),
    "qdrant-edge": ("Qdrant Edge", "#cc79a7", "none"),
    "zvec": ("zvec", "#999999", "2 2"),
}
RECALL_TICKS = (0.8, 0.85, 0.9, 0.95, 1.0)
RECALL_MIN = RECALL_TICKS[0]
COLUMNS, PANEL_WIDTH, PANEL_HEIGHT = 2, 430, 310
LEFT, TOP, PLOT_WIDTH, PLOT_HEIGHT = 66, 30, 344, 236
LEGEND_WIDTH, LINE_HEIGHT = 150, 20


def text(x, y, content, anchor="middle", attributes=""):
    return (f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}"{attributes}>'
            f'{html.escape(content)}</text>')


def line(engine, points):
    _, colour, dashes = STYLES[engine]
    path = " ".join(f"{x:.1f},{y:.1f}" for x, y in points)
    return (f'<polyline points="{path}" fill="none" stroke="{colour}" stroke-dasharray="{dashes}" '
            f'stroke-width="{3 if engine == "grape" else 1.5}"/>')


def dots(engine, points):
    path = "".join(f"M{x:.1f} {y:.1f}h.01" for x, y in points)
    return (f'<path d="{path}" stroke="{STYLES[engine][1]}" stroke-linecap="round" '
            f'stroke-width="{6 if engine == "grape" else 4}"/>')


def ring(x, y):
    return (f'<circle cx="{x:.1f}" cy="{y:.1f}" r="4.5" fill="#fff" '
            f'stroke="{STYLES["grape"][1]}" stroke-width="2"/>')


def curve(rows, engine):
    """Returns the (recall, QPS) points of an engine, clipped at the left edge of the panel."""
    points = sorted(((row["recall"], row["qps"]) for row in rows if row["engine"] == engine),
                    key=lambda point: (point[0], -point[1]))
    inside = [point for point in points if point[0] >= RECALL_MIN]
    if 0 < len(inside) < len(points):
        (low, low_speed), (high, high_speed) = points[-len(inside) - 1], inside[0]
        part = (RECALL_MIN - low) / (high - low)
        inside.insert(0, (RECALL_MIN, low_speed * (high_speed / low_speed) ** part))
    return inside


def panel(summary, rows):
    curves = {engine: points for engine in reversed(STYLES) if (points := curve(rows, engine))}
    default = summary["default"]
    speeds = [default["qps"]] + [qps for points in curves.values() for _, qps in points]
    low, high = min(speeds) / 1.25, max(speeds) * 1.25

    def position(recall, qps):
        return (PLOT_WIDTH * (recall - RECALL_MIN) / (1 - RECALL_MIN),
                PLOT_HEIGHT * math.log(high / qps) / math.log(high / low))

    yield text(PLOT_WIDTH / 2, -9, f'{summary["set"]} ({summary["vectors"]:,} × {summary["dim"]})',
               attributes=' font-weight="bold"')
    yield text(PLOT_WIDTH / 2, PLOT_HEIGHT + 33, f'recall@{summary.get("results", 10)}')
    yield text(-PLOT_HEIGHT / 2, -46, "queries per second, one thread",
               attributes=' transform="rotate(-90)"')
    for recall in RECALL_TICKS:
        x, _ = position(recall, low)
        yield f'<path d="M{x:.0f} 0v{PLOT_HEIGHT}" stroke="#e4e4e4"/>'
        yield text(x, PLOT_HEIGHT + 16, f"{recall:.2f}")
    for qps in (digit * 10 ** power for power in range(8) for digit in (1, 2, 5)):
        if low <= qps <= high:
            _, y = position(1, qps)
            yield f'<path d="M0 {y:.1f}h{PLOT_WIDTH}" stroke="#e4e4e4"/>'
            yield text(-6, y + 4, f"{qps // 1000}k" if qps >= 1000 else str(qps), "end")
    yield f'<rect width="{PLOT_WIDTH}" height="{PLOT_HEIGHT}" fill="none" stroke="#999"/>'
    for engine, points in curves.items():
        yield line(engine, [position(*point) for point in points])
        yield dots(engine, [position(*point) for point in points if point[0] > RECALL_MIN])
    if default["recall"] >= RECALL_MIN:
        yield ring(*position(default["recall"], default["qps"]))


def legend(result):
    """Returns the (symbol, label) entries of the legend."""
    measured = {row["engine"] for row in result["rows"]}
    entries = [(line(engine, [(0, 0), (24, 0)]), STYLES[engine][0])
               for engine in STYLES if engine in measured]
    entries.insert(1, (ring(12, 0), "Grape, default ef"))
    return entries + [(text(12, 4, "n/a"), STYLES[engine][0]) for engine in result["skipped"]]


def write(result, path):
    width = min(COLUMNS, len(result["summary"])) * PANEL_WIDTH
    entries, per_line = legend(result), (width - LEFT) // LEGEND_WIDTH
    top = math.ceil(len(entries) / per_line) * LINE_HEIGHT + 10
    height = top + math.ceil(len(result["summary"]) / COLUMNS) * PANEL_HEIGHT
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" '
             f'viewBox="0 0 {width} {height}" font-family="sans-serif" font-size="12" fill="#222">',
             "<title>Search speed against recall</title>",
             f'<rect width="{width}" height="{height}" fill="#fff"/>']
    for i, (symbol, label) in enumerate(entries):
        x, y = LEFT + i % per_line * LEGEND_WIDTH, (i // per_line + 1) * LINE_HEIGHT
        parts.append(f'<g transform="translate({x} {y})">{symbol}{text(30, 4, label, "start")}</g>')
    for i, summary in enumerate(result["summary"]):
        x, y = LEFT + i % COLUMNS * PANEL_WIDTH, top + TOP + i // COLUMNS * PANEL_HEIGHT
        rows = [row for row in result["rows"]
                if (row["set"], row.get("results")) == (summary["set"], summary.get("results"))]
        parts += [f'<g transform="translate({x} {y})">', *panel(summary, rows), "</g>"]
    with open(path, "w", encoding="utf-8") as file:
        file.write("\n".join(parts) + "\n</svg>\n")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    with open(sys.argv[1], encoding="utf-8") as results:
        write(json.load(results), sys.argv[2])
