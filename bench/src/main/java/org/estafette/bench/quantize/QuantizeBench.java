package org.estafette.bench.quantize;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.FeedbackUse;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.codec.SentPush;
import org.estafette.algorithm.method.Methods;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.bench.Benchmarks;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;

/**
 * Compares encoding and decoding a push with copying it, on one thread: {@code dev/bench quantize
 * [FLOATS [ROUNDS [FILE]]]}. Every codec is measured as a worker uses it, with error feedback if it
 * supports it; the result is the best time of all rounds.
 */
public final class QuantizeBench {
  private static final int SIDE = 1024;
  private static final int WARM_UP = 2;

  private final Layout layout;
  private final Float32Vector push;
  private final Float32Vector vector;

  private QuantizeBench(int floats) {
    Layout.Builder matrices = Layout.builder();
    for (int i = 0; i < Math.ceilDiv(floats, SIDE * SIDE); i++) {
      matrices.add("matrix" + i, SIDE, SIDE);
    }
    this.layout = matrices.build();
    this.push = Float32Vector.allocate(layout.length());
    this.vector = Float32Vector.allocate(layout.length());
    SplittableRandom random = new SplittableRandom(1);
    for (long i = 0; i < layout.length(); i++) {
      push.set(i, random.nextGaussian());
    }
  }

  /** Runs the benchmark and writes its results. */
  public static void main(String[] args) throws IOException {
    QuantizeBench bench =
        new QuantizeBench(args.length > 0 ? Integer.parseInt(args[0]) : 50_000_000);
    int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 7;
    Path out = Path.of(args.length > 2 ? args[2] : "bench/results/quantize.json");
    List<Map<String, Object>> results = new ArrayList<>();
    for (CodecProvider codec : Methods.of(CodecProvider.class).all()) {
      String name = codec.methodInfo().name();
      if (!name.equals("none") && !name.equals("auto")) {
        if (codec.feedback() != FeedbackUse.NEEDED) {
          results.add(bench.measure(codec, false, rounds));
        }
        if (codec.feedback() != FeedbackUse.OWN) {
          results.add(bench.measure(codec, true, rounds));
        }
      }
    }
    Map<String, Object> report = Benchmarks.report("quantize");
    report.put("threads", 1);
    report.put("floats", bench.layout.length());
    report.put("rounds", rounds);
    report.put("results", results);
    Benchmarks.write(out, report);
  }

  private Map<String, Object> measure(CodecProvider codec, boolean feedback, int rounds) {
    String name = codec.methodInfo().name();
    Map<String, ?> options = name.equals("power") ? Map.of("rank", 4) : Map.of();
    OptionValues values = OptionValues.of(codec.methodInfo().options(), options);
    PushEncoder encoder =
        PushEncoder.of(codec, new CodecProvider.Request(layout, 1, values, feedback)).orElseThrow();
    double copy = Double.POSITIVE_INFINITY;
    double encode = copy;
    double decode = copy;
    for (int round = 1; round <= WARM_UP + rounds; round++) {
      long start = System.nanoTime();
      vector.copyFrom(push);
      long copied = System.nanoTime();
      try (EncodedVector sent = new EncodedVector(Lease.unpooled(vector))) {
        encoder.round(round, 1);
        EncodedVector.Payload kept = encoder.encode(sent, 0, 1, round);
        long encoded = System.nanoTime();
        EncodedVector.Payload payload = Objects.requireNonNull(EncodedVector.payload(sent));
        codec.decode(
            ((Float32Vector) payload.memory().vector()).segment().asSlice(0, payload.bytes()),
            layout,
            vector);
        decode = Math.min(decode, System.nanoTime() - encoded);
        encode = Math.min(encode, encoded - copied);
        copy = Math.min(copy, copied - start);
        if (kept != null) {
          encoder.applied(new SentPush(1, 0, round, kept, null));
        }
      }
    }
    System.out.printf(
        Locale.ROOT,
        "%-10s %-15s encodes in %6.2f ns per element, %5.1f copies; decodes in %5.1f%n",
        name,
        feedback ? "error feedback" : "",
        encode / layout.length(),
        encode / copy,
        decode / copy);
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("codec", name);
    row.putAll(options);
    row.put("error_feedback", feedback);
    row.put("encode_ns_an_element", encode / layout.length());
    row.put("encode_in_copies", encode / copy);
    row.put("decode_in_copies", decode / copy);
    return row;
  }
}
