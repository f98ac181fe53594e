package org.estafette.bench.gpu;

import java.util.List;
import org.estafette.device.AttentionShape;
import org.estafette.device.DecoderOps;
import org.estafette.device.DeviceVector;

/**
 * Cases for the operations of {@link DecoderOps}, and for attention with shared keys and windows.
 */
final class DecoderCases extends Cases {
  private static final float EPSILON = 1e-6f;

  private DecoderCases(long seed) {
    super(seed);
  }

  static List<Case> all(long seed) {
    DecoderCases c = new DecoderCases(seed);
    for (int[] m : new int[][] {{1, 4}, {3, 5}, {7, 33}, {5, 132}, {70, 20}, {2, 768}, {300, 7}}) {
      c.norms(m[0], m[1]);
      c.gates(m[0], m[1]);
    }
    c.lookups(9, 5, 3);
    c.lookups(600, 36, 7);
    c.heads(1, 1, 2, 1);
    c.heads(7, 3, 10, 2);
    c.heads(67, 4, 64, 5);
    c.heads(5, 2, 128, 3);
    for (int[] s :
        new int[][] {
          {2, 5, 4, 6, 2, 3},
          {1, 33, 4, 32, 1, 100},
          {2, 131, 4, 32, 2, 40},
          {1, 200, 2, 64, 1, 65},
          {1, 150, 3, 96, 3, 1},
          {1, 97, 2, 128, 1, 64},
          {1, 37, 2, 256, 1, 19}
        }) {
      AttentionShape shape = new AttentionShape(s[0], s[1], s[2], s[3], s[4], s[5]);
      c.attention(shape);
      c.last(shape);
      c.paged(shape);
    }
    return c.cases;
  }

  private void lookups(int rows, int width, int vocabulary) {
    int[] t = numbers.below(rows, vocabulary);
    float[] table = numbers.normal((long) vocabulary * width);
    float[] d = numbers.normal((long) rows * width);
    add(
        "lookup %dx%d of %d".formatted(rows, width, vocabulary),
        s -> {
          DeviceVector tokens = s.of(t);
          DeviceVector x = s.of(table);
          DeviceVector out = s.empty((long) rows * width);
          s.device.decoder().lookup(out, tokens, x, rows, width);
          s.result(out);
          s.device.decoder().lookupBackward(x, tokens, s.of(d), rows, width);
          s.result(x);
        });
  }

  private void norms(int r, int c) {
    int n = r * c;
    float[] a = numbers.normal(n, 2);
    float[] b = numbers.normal(n);
    float[] d = numbers.normal(n);
    float[] g = numbers.positive(c);
    add(
        "RMS norm " + r + "x" + c,
        s -> {
          DecoderOps ops = s.device.decoder();
          DeviceVector out = s.empty(n);
          DeviceVector sum = s.empty(n);
          DeviceVector rstd = s.empty(r);
          DeviceVector x = s.of(a);
          DeviceVector gamma = s.of(g);
          ops.rmsNorm(out, rstd, x, gamma, r, c, EPSILON);
          s.result(out);
          s.result(rstd);
          ops.residualRmsNorm(out, sum, rstd, x, s.of(b), gamma, r, c, EPSILON);
          s.result(out);
          s.result(sum);
          DeviceVector dIn = s.empty(n);
          DeviceVector dGamma = s.of(g);
          ops.rmsNormBackward(dIn, dGamma, s.of(d), sum, rstd, gamma, r, c, false);
          s.result(dIn);
          DeviceVector more = s.of(a);
          ops.rmsNormBackward(more, dGamma, s.of(d), sum, rstd, gamma, r, c, true);
          s.result(more);
          s.result(dGamma);
        });
  }

  private void gates(int r, int c) {
    float[] a = numbers.normal(2L * r * c, 2);
    float[] d = numbers.normal((long) r * c);
    add(
        "SwiGLU " + r + "x" + c,
        s -> {
          DeviceVector x = s.of(a);
          DeviceVector out = s.empty((long) r * c);
          s.device.decoder().swiGlu(out, x, r, c);
          s.result(out);
          s.device.decoder().swiGluBackward(x, s.of(d), r, c);
          s.result(x);
        });
    add(
        "GeGLU " + r + "x" + c,
        s -> {
          DeviceVector x = s.of(a);
          DeviceVector out = s.empty((long) r * c);
          s.device.decoder().geGlu(out, x, r, c);
          s.result(out);
          s.result(x);
        });
  }

  /** Norm and rotation of the leading heads of each row. */
  private void heads(int rows, int heads, int width, int others) {
    int rowWidth = (heads + others) * width;
    float[] a = numbers.normal((long) rows * rowWidth, 2);
    float[] d = numbers.normal((long) rows * rowWidth);
    float[] g = numbers.positive(width);
    int period = Math.max(1, rows / 2);
    float[] angles = numbers.normal((long) period * width);
    add(
        "heads %d of %d of %dx%d".formatted(heads, heads + others, rows, width),
        s -> {
          DecoderOps ops = s.device.decoder();
          DeviceVector x = s.of(a);
          DeviceVector kept = s.empty((long) rows * heads * width);
          DeviceVector rstd = s.empty((long) rows * heads);
          DeviceVector gamma = s.of(g);
          DeviceVector table = s.of(angles);
          ops.headNorm(x, kept, rstd, gamma, rows, rowWidth, heads, width, EPSILON);
          s.result(x);
          ops.rotate(x, table, rows, period, rowWidth, heads, width, false);
          s.result(x);
          DeviceVector back = s.of(d);
          DeviceVector dGamma = s.of(g);
          ops.rotate(back, table, rows, period, rowWidth, heads, width, true);
          s.result(back);
          ops.headNormBackward(back, dGamma, kept, rstd, gamma, rows, rowWidth, heads, width);
          s.result(back);
          s.result(dGamma);
        });
  }

  private void last(AttentionShape a) {
    float[] q = numbers.normal(a.width());
    float[] k = numbers.normal((long) a.tokens() * a.keyWidth());
    float[] v = numbers.normal((long) a.tokens() * a.keyWidth());
    add(
        "attention of the last token " + a.toString().replace("AttentionShape", ""),
        s -> {
          DeviceVector out = s.empty(a.width());
          DeviceVector scratch = s.empty((long) a.heads() * a.tokens());
          s.device.decoder().attendLast(out, s.of(q), s.of(k), s.of(v), scratch, a.tokens(), a);
          s.result(out);
        });
  }

  private void paged(AttentionShape a) {
    int[] starts = {0, 0, a.tokens()};
    int[] lengths = {a.tokens(), 0, 3};
    int[] places = numbers.below(a.tokens() + 3, a.tokens());
    float[] before = numbers.normal(3L * a.width());
    float[] q = numbers.normal(3L * a.inputWidth());
    float[] k = numbers.normal((long) a.tokens() * a.keyWidth());
    float[] v = numbers.normal((long) a.tokens() * a.keyWidth());
    add(
        "paged attention " + a.toString().replace("AttentionShape", ""),
        s -> {
          DeviceVector out = s.of(before);
          DeviceVector scratch = s.empty((2L * a.keyWidth() + a.heads()) * places.length);
          s.device
              .decoder()
              .attendPaged(
                  out, s.of(q), s.of(k), s.of(v), s.of(places), starts, lengths, scratch, a);
          s.result(out);
        });
  }
}
