'use strict';
(() => {
  const figures = JSON.parse(document.getElementById('data').textContent);
  const css = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
  const font = '12px ' + getComputedStyle(document.body).fontFamily;
  const short = (v) => {
    if (v == null) return '–';
    const a = Math.abs(v);
    return a !== 0 && (a < 1e-3 || a >= 1e5) ? v.toExponential(1) : (+v.toPrecision(4)).toString();
  };
  const text = (a, v) => (a.names.length ? a.names[v] ?? '' : short(v));
  const wholeSteps = Array.from({ length: 48 }, (_, i) => [1, 2, 5][i % 3] * 10 ** Math.floor(i / 3));
  const axis = (a, size) => ({
    label: a.label, stroke: css('--soft'), font, labelFont: font, size,
    grid: { stroke: css('--grid'), width: 1 }, ticks: { stroke: css('--line'), width: 1, size: 5 },
    values: (u, vs) => vs.map((v) => (v == null ? '' : text(a, v))),
    ...(a.whole && !a.log ? { incrs: wholeSteps } : {}),
  });
  // Dots at the ends of an axis need room.
  const padded = (a) => (u, min, max) => {
    if (a.names.length) return [-0.5, a.names.length - 0.5];
    if (a.log) return [min / 1.3, max * 1.3];
    const room = (max - min || Math.abs(max) || 1) / 25;
    return [min - room, max + room];
  };
  const dashes = [[], [8, 4], [2, 3]];
  const draw = (host) => {
    const f = figures[+host.dataset.figure];
    host.textContent = '';
    const series = [{ label: f.x.label, value: (u, v) => (v == null ? '–' : text(f.x, v)) }];
    f.series.forEach((s, i) => {
      const stroke = css(s.mark === 'RINGS' ? '--past' : '--s' + (i % 8 + 1));
      const fill = s.mark === 'RINGS' ? 'transparent' : stroke;
      series.push({
        label: s.name, stroke, width: 2, dash: dashes[Math.floor(i / 8) % 3], spanGaps: true,
        points: { show: f.at.length <= 60, size: 6 }, value: (u, v) => short(v),
        ...(s.mark === 'LINE' ? {} : { paths: () => null, points: { show: true, size: 9, width: 2, fill } }),
      });
    });
    const dots = f.series.some((s) => s.mark !== 'LINE');
    new uPlot({
      width: Math.max(240, host.clientWidth), height: host.closest('.wide') ? 360 : 280, padding: [10, 22, 0, 0], series,
      cursor: { y: false, drag: { x: true, y: false } },
      axes: [axis(f.x, 48), axis(f.y, f.y.log ? 64 : 58)],
      scales: {
        x: { time: false, distr: f.x.log ? 3 : 1, ...(dots ? { range: padded(f.x) } : {}) },
        y: { distr: f.y.log ? 3 : 1, ...(dots ? { range: padded(f.y) } : {}) },
      },
    }, [f.at, ...f.series.map((s) => s.y)], host);
  };
  const all = () => document.querySelectorAll('[data-figure]').forEach(draw);
  all();
  let waiting = 0;
  addEventListener('resize', () => { clearTimeout(waiting); waiting = setTimeout(all, 150); });
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', all);
})();
