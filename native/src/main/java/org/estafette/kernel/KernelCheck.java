package org.estafette.kernel;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Holds the kernels that runs use on this machine against their scalar forms.
 *
 * <p>The processor's vector instructions run only once the optimising compiler has translated a
 * kernel. So the check is meant for a JVM of its own with {@link #JVM_FLAGS}, in which that has
 * happened within {@link #ROUNDS} calls.
 */
public final class KernelCheck {
  /** Compile early, and wait for the compiler. */
  public static final List<String> JVM_FLAGS =
      List.of(
          "-Xmixed",
          "-XX:TieredStopAtLevel=4",
          "-XX:CompileCommand=CompileThresholdScaling,org/estafette/kernel/*.*,0.005",
          "-XX:CompileCommand=BackgroundCompilation,org/estafette/kernel/*.*,false");

  /** Calls of each kernel. */
  public static final int ROUNDS = 100;

  public enum Verdict {
    OK,
    /** It is not available here, and something else does its work. */
    ABSENT,
    BAD
  }

  public record Finding(Verdict verdict, String what, String found) {}

  /** The service that checks the kernels of an extension. */
  public interface Part {
    Finding check(int rounds);
  }

  private KernelCheck() {}

  /** Checks everything, and reports each finding as soon as it is known. */
  public static void run(int rounds, Consumer<Finding> findings) {
    Finding vectors = attempt("vectors", KernelCheck::vectors);
    findings.accept(vectors);
    if (vectors.verdict() == Verdict.BAD) {
      return;
    }
    BiConsumer<String, Function<String, Finding>> check =
        (what, how) -> findings.accept(attempt(what, how));
    check.accept(
        "rows",
        what -> compare(what, LayerCases.rows(), RowKernels.best(), RowKernels.scalar(), rounds));
    check.accept(
        "decoder",
        what ->
            compare(
                what,
                LayerCases.decoder(),
                DecoderKernels.best(),
                DecoderKernels.scalar(),
                rounds));
    check.accept(
        "attention",
        what ->
            compare(
                what,
                LayerCases.attention(),
                AttentionKernels.best(),
                AttentionKernels.scalar(),
                rounds));
    ServiceLoader.load(Part.class).forEach(part -> findings.accept(part.check(rounds)));
    check.accept(
        "weights",
        what ->
            WeightKernels.VECTORIZED
                ? compare(what, MatrixCases.weights(), true, false, rounds)
                : scalar(what));
    check.accept(
        "outer steps",
        what ->
            compare(
                what, ExchangeCases.outer(), OuterKernels.best(), OuterKernels.scalar(), rounds));
    check.accept(
        "codecs",
        what ->
            BlockQuantizer.VECTORIZED
                ? compare(what, ExchangeCases.codecs(), true, false, rounds)
                : scalar(what));
    try {
      GemmProviders.all().forEach(provider -> products(provider, rounds, findings));
    } catch (RuntimeException | LinkageError e) {
      findings.accept(failed("products", e));
    }
  }

  private static Finding vectors(String what) {
    String refusal = VectorModule.refusal();
    return refusal.isEmpty()
        ? new Finding(Verdict.OK, what, Lanes.F.vectorBitSize() + " bits")
        : new Finding(Verdict.BAD, what, refusal);
  }

  private static Finding scalar(String what) {
    return new Finding(Verdict.ABSENT, what, "scalar on this processor");
  }

  static void products(GemmProvider provider, int rounds, Consumer<Finding> findings) {
    Gemm gemm = provider.gemm();
    if (gemm == null) {
      findings.accept(new Finding(Verdict.ABSENT, provider.name(), provider.reason()));
      return;
    }
    // Only the JIT needs repetition, and only libraries choose their code by the size.
    boolean java = gemm instanceof GemmJava;
    List<KernelCase<MatrixCases.Product>> cases = new ArrayList<>(MatrixCases.products(13, 83, 19));
    if (!java) {
      cases.addAll(MatrixCases.products(97, 131, 150));
    }
    findings.accept(
        attempt(
            provider.name(),
            what -> {
              Finding finding =
                  compare(
                      what,
                      cases,
                      MatrixCases.of(gemm),
                      MatrixCases.scalar(false),
                      java ? rounds : 1);
              return described(gemm.description(), finding);
            }));
    GemmBfloat16.of(gemm)
        .map(mixed ->
            attempt(
                "bfloat16",
                what -> {
                  Finding finding =
                      compare(what, cases, MatrixCases.of(mixed), MatrixCases.scalar(true), 1);
                  return described(mixed.description(), finding);
                }))
        .ifPresent(findings);
  }

  private static Finding described(String library, Finding finding) {
    return new Finding(finding.verdict(), finding.what(), library + "; " + finding.found());
  }

  public static <K> Finding compare(
      String what, List<KernelCase<K>> cases, K candidate, K reference, int rounds) {
    for (KernelCase<K> each : cases) {
      Optional<String> difference = each.difference(candidate, reference, rounds);
      if (difference.isPresent()) {
        return new Finding(Verdict.BAD, what, difference.get());
      }
    }
    return new Finding(Verdict.OK, what, cases.size() + " cases agree with scalar code");
  }

  /** If a JDK has changed the Vector API, which is still incubating, kernels fail to link. */
  public static Finding attempt(String what, Function<String, Finding> check) {
    try {
      return check.apply(what);
    } catch (RuntimeException | LinkageError e) {
      return failed(what, e);
    }
  }

  private static Finding failed(String what, Throwable e) {
    String cause = e.getCause() == null ? e.toString() : e + ": " + e.getCause();
    boolean changed = e instanceof LinkageError && cause.matches("(?s).*jdk.incubator.vector.*");
    return new Finding(
        Verdict.BAD,
        what,
        (changed ? "this JDK's Vector API differs from that of JDK 25: " : "") + cause);
  }
}
