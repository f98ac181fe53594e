package org.estafette.kernel;

import java.util.ArrayList;
import java.util.List;

/**
 * The providers of matrix products in order of preference: oneDNN, OpenBLAS, pure Java. The first
 * available one is used, unless the system property {@value #PROPERTY} names another.
 */
public final class GemmProviders {
  /** System property with the name of the provider to use. */
  public static final String PROPERTY = "estafette.gemm";

  private GemmProviders() {}

  /** All providers. They are loaded on the first call. */
  public static List<GemmProvider> all() {
    return Loaded.ALL;
  }

  /**
   * The provider to use.
   *
   * @throws IllegalStateException if the configured provider is unknown or not available
   */
  public static Gemm get() {
    String wanted = System.getProperty(PROPERTY, "auto");
    List<String> names = new ArrayList<>();
    for (GemmProvider provider : Loaded.ALL) {
      names.add(provider.name());
      Gemm gemm = provider.gemm();
      if (wanted.equals("auto") && gemm != null) {
        return gemm;
      }
      if (wanted.equals(provider.name())) {
        if (gemm == null) {
          throw new IllegalStateException(
              PROPERTY + "=" + wanted + " cannot be used: " + provider.reason());
        }
        return gemm;
      }
    }
    throw new IllegalStateException(
        PROPERTY + "=" + wanted + " (expected auto or one of " + names + ")");
  }

  /**
   * Why the preferred provider is not the one in use, for the user; empty if it is, or if another
   * was asked for.
   */
  public static String refusal() {
    return System.getProperty(PROPERTY, "auto").equals("auto") ? refusal(Loaded.ALL) : "";
  }

  static String refusal(List<GemmProvider> all) {
    GemmProvider preferred = all.getFirst();
    if (preferred.available()) {
      return "";
    }
    String used =
        all.stream().filter(GemmProvider::available).findFirst().map(GemmProvider::name).orElse("");
    return "matrix products are slower with "
        + used
        + " than with "
        + preferred.name()
        + ": "
        + preferred.reason();
  }

  private static final class Loaded {
    static final List<GemmProvider> ALL =
        List.of(
            load(GemmOneDnn.NAME, GemmOneDnn::open),
            load(GemmOpenBlas.NAME, GemmOpenBlas::open),
            load(GemmJava.NAME, GemmJava::open));

    private static GemmProvider load(String name, Loader loader) {
      try {
        Gemm gemm = loader.open();
        return new GemmProvider(name, gemm, gemm.description() + ".");
      } catch (GemmUnavailableException e) {
        return new GemmProvider(name, null, String.valueOf(e.getMessage()));
      }
    }
  }

  @FunctionalInterface
  private interface Loader {
    Gemm open() throws GemmUnavailableException;
  }
}
