package org.estafette.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.estafette.kernel.KernelCheck.Finding;
import org.estafette.kernel.KernelCheck.Verdict;
import org.junit.jupiter.api.Test;

final class KernelCheckTest {
  /** An implementation that does something more after each call. */
  private static <K> K spied(Class<K> type, K real, BiConsumer<String, Object[]> after) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              Object result = method.invoke(real, arguments);
              after.accept(method.getName(), arguments);
              return result;
            }));
  }

  private static Finding withWrongGelu(int fromCall, int element, float error) {
    int[] calls = {0};
    RowKernels wrong =
        spied(
            RowKernels.class,
            RowKernels.scalar(),
            (name, arguments) -> {
              if (name.equals("biasGelu") && ++calls[0] >= fromCall) {
                long at = (long) arguments[0] + 4L * element;
                RawMemory.set(at, RawMemory.get(at) + error);
              }
            });
    return KernelCheck.compare("rows", LayerCases.rows(), wrong, RowKernels.scalar(), 3);
  }

  @Test
  void theKernelsOfThisMachineShouldPass() {
    List<Finding> findings = new ArrayList<>();
    KernelCheck.run(1, findings::add);
    assertThat(findings).noneMatch(f -> f.verdict() == Verdict.BAD);
    assertThat(findings).extracting(Finding::what).contains("vectors", "rows", "codecs", "java");
  }

  @Test
  void shouldCatchOneWrongElementButAllowRounding() {
    assertThat(withWrongGelu(1, 414, 1e-6f).verdict()).isEqualTo(Verdict.OK);
    Finding wrong = withWrongGelu(1, 414, 1e-3f);
    assertThat(wrong.verdict()).isEqualTo(Verdict.BAD);
    assertThat(wrong.found()).startsWith("biasGelu, call 1: element 414 of operand 0 is ");
    assertThat(withWrongGelu(1, 0, Float.NaN).found()).contains("is NaN");
  }

  @Test
  void shouldCatchAWritePastTheEndAndAKernelThatGoesWrongOnceCompiled() {
    assertThat(withWrongGelu(1, 415, 1).found()).contains("element 415", "(expected 0.0)");
    assertThat(withWrongGelu(3, 0, 1).found()).startsWith("biasGelu, call 3");
  }

  @Test
  void anOuterStepShouldNotDifferInOneBit() {
    OuterKernels wrong =
        spied(
            OuterKernels.class,
            OuterKernels.scalar(),
            (name, arguments) -> {
              if (name.equals("axpy")) {
                long y = (long) arguments[0];
                RawMemory.set(y, Math.nextUp(RawMemory.get(y)));
              }
            });
    assertThat(
            KernelCheck.compare("", ExchangeCases.outer(), wrong, OuterKernels.scalar(), 1).found())
        .startsWith("axpy, call 1: element 0");
  }

  @Test
  void aDotProductShouldNotDifferInOneOfItsSixtyFourBits() {
    OuterKernels wrong =
        (OuterKernels)
            Proxy.newProxyInstance(
                OuterKernels.class.getClassLoader(),
                new Class<?>[] {OuterKernels.class},
                (_, method, arguments) -> {
                  Object result = method.invoke(OuterKernels.scalar(), arguments);
                  return result instanceof Double sum ? (Object) Math.nextUp(sum) : result;
                });
    assertThat(
            KernelCheck.compare("", ExchangeCases.outer(), wrong, OuterKernels.scalar(), 1).found())
        .startsWith("dot, call 1: ");
  }

  @Test
  void shouldCatchAWrongLibraryAndOnlyNoteAMissingOne() {
    Gemm wrong =
        spied(
            Gemm.class,
            GemmProviders.get(),
            (name, arguments) -> {
              if (name.equals("sgemm") && (boolean) arguments[0]) {
                RawMemory.set((long) arguments[11], 0);
              }
            });
    List<Finding> findings = new ArrayList<>();
    KernelCheck.products(new GemmProvider("wrong", wrong, ""), 1, findings::add);
    KernelCheck.products(new GemmProvider("missing", null, "not found"), 1, findings::add);
    assertThat(findings.getFirst().verdict()).isEqualTo(Verdict.BAD);
    assertThat(findings.getLast().verdict()).isEqualTo(Verdict.ABSENT);
    assertThat(findings.getFirst().found()).contains("TN 13x83x19");
  }

  @Test
  void shouldSayThatTheVectorApiHasChanged() {
    Finding finding =
        KernelCheck.attempt(
            "rows",
            _ -> {
              throw new NoSuchMethodError("jdk.incubator.vector.FloatVector.fma");
            });
    assertThat(finding.verdict()).isEqualTo(Verdict.BAD);
    assertThat(finding.found()).contains("Vector API differs", "FloatVector.fma");
  }

  @Test
  void everyKernelShouldHaveACase() {
    covers(RowKernels.class, RowKernels.scalar(), LayerCases.rows());
    covers(DecoderKernels.class, DecoderKernels.scalar(), LayerCases.decoder());
    covers(AttentionKernels.class, AttentionKernels.scalar(), LayerCases.attention());
    covers(OuterKernels.class, OuterKernels.scalar(), ExchangeCases.outer());
  }

  static <K> void covers(Class<K> type, K scalar, List<KernelCase<K>> cases) {
    Set<String> called = new HashSet<>(Set.of("name"));
    KernelCheck.compare("", cases, spied(type, scalar, (name, _) -> called.add(name)), scalar, 1);
    assertThat(called)
        .containsAll(
            Stream.of(type.getMethods())
                .filter(m -> Modifier.isAbstract(m.getModifiers()))
                .map(Method::getName)
                .toList());
  }
}
