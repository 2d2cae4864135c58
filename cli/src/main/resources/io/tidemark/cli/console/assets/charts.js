// Draws each figure with data-chart, as the class Chart describes it.
(() => {
  "use strict";

  const MIN_SPAN_SECONDS = 60;
  const dark = matchMedia("(prefers-color-scheme: dark)");
  const compact = new Intl.NumberFormat("en", { notation: "compact", maximumFractionDigits: 1 });
  const plain = new Intl.NumberFormat("en", { maximumFractionDigits: 1 });
  const plots = new Map();

  function scaled(value, steps) {
    const [size, unit] = steps.findLast(([each]) => value >= each) ?? steps[0];
    return `${plain.format(value / size)} ${unit}`;
  }

  const UNITS = {
    "bytes-per-second": (value) => scaled(value, [[1, "B/s"], [1e3, "kB/s"], [1e6, "MB/s"], [1e9, "GB/s"]]),
    "per-second": (value) => `${compact.format(value)}/s`,
    count: (value) => compact.format(value),
    seconds: (value) => scaled(value, [[1, "s"], [60, "min"], [3600, "h"], [86400, "d"]]),
  };

  // Steps of the axis that are whole minutes, hours or days.
  const SECONDS_STEPS = [1, 2, 5, 10, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21600, 43200]
    .concat([1, 2, 5, 10, 50, 100, 1000, 10000, 100000].map((days) => days * 86400));

  const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

  // In UTC, as are the records and the forms into which a time from a chart is typed.
  function time(seconds, stepSeconds) {
    const date = new Date(seconds * 1000);
    if (stepSeconds >= 86400) return date.toISOString().slice(0, 10);
    return date.toLocaleTimeString("en-GB", { timeZone: "UTC", timeStyle: stepSeconds < 60 ? "medium" : "short" });
  }

  const span = (first, last) => [Math.min(first, last - MIN_SPAN_SECONDS), last];

  function create(place, chart) {
    const format = UNITS[chart.unit];
    const reading = place.appendChild(document.createElement("output"));
    const axis = { stroke: () => colour("--muted"), font: `11px ${getComputedStyle(place).fontFamily}`, ticks: { show: false } };
    const steps = chart.unit === "seconds" ? { incrs: SECONDS_STEPS } : {};
    const styles = [
      { stroke: () => colour("--accent"), fill: () => `${colour("--accent")}1f` },
      { stroke: () => colour("--second"), dash: [6, 4] },
    ];
    const showReading = ({ cursor: { idx }, data }) => {
      const values = chart.lines.map((_, line) => (data[line + 1][idx] == null ? "–" : format(data[line + 1][idx])));
      reading.textContent = data[0][idx] == null ? "" : [`${time(data[0][idx], 1)} UTC`, ...values].join(" · ");
    };
    const options = {
      width: place.clientWidth,
      height: place.clientHeight,
      tzDate: (seconds) => uPlot.tzDate(new Date(seconds * 1000), "Etc/UTC"),
      legend: { show: false },
      cursor: { y: false, drag: { x: false } },
      scales: {
        x: { range: (_, min, max) => span(min ?? Infinity, max ?? Date.now() / 1000) },
        y: { range: (_, min, max) => [0, Math.max(4, max * 1.15)] },
      },
      axes: [
        { ...axis, size: 26, space: 90, grid: { show: false }, values: (_, at, index, space, step) => at.map((each) => time(each, step)) },
        { ...axis, ...steps, size: 68, grid: { stroke: () => colour("--border"), width: 1 }, values: (_, at) => at.map(format) },
      ],
      series: [{}, ...chart.lines.map((_, line) => ({ ...styles[line], width: 2, points: { show: false } }))],
      hooks: { setCursor: [showReading] },
    };
    return new uPlot(options, [[], ...chart.lines.map(() => [])], place);
  }

  function drawAll() {
    for (const [place, plot] of plots) {
      if (!place.isConnected) {
        plot.destroy();
        plots.delete(place);
      }
    }
    for (const figure of document.querySelectorAll("[data-chart]")) {
      const place = figure.querySelector(".plot");
      const chart = JSON.parse(figure.dataset.chart);
      if (!plots.has(place)) plots.set(place, create(place, chart));
      plots.get(place).setSize({ width: place.clientWidth, height: place.clientHeight });
      plots.get(place).setData(uPlot.join(chart.lines.map((line) => [line.seconds, line.values])));
    }
  }

  drawAll();
  document.addEventListener("refreshed", drawAll);
  addEventListener("resize", drawAll);
  dark.addEventListener("change", drawAll);
})();
