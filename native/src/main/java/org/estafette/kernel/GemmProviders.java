package org.estafette.kernel;

import java.util.ArrayList;
import java.util.List;
import org.estafette.notice.Texts;
import org.estafette.platform.Libraries;
import org.estafette.platform.Platform;

/**
 * The providers of matrix products in order of preference: the {@linkplain Libraries#blas
 * platform's libraries}, then pure Java. The first available one is used, unless the system
 * property {@value #PROPERTY} names another.
 *
 * <p>OpenBLAS comes first on Arm because the bundled oneDNN has only a portable matrix product
 * there; their speeds have not been compared.
 */
public final class GemmProviders {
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
    return Texts.format(
        "matrix products are slower with %s than with %s: %s",
        used, preferred.name(), preferred.reason());
  }

  /** The library that this platform prefers, whether or not it is available. */
  public static Libraries.Blas preferred() {
    return Platform.current().libraries().blas().getFirst();
  }

  /** Whether products run on matrix units that several cores share, as in Apple's chips. */
  public static boolean sharesMatrixUnits() {
    // Asks the platform first, so that the others load nothing for the answer.
    return preferred() == Libraries.Blas.ACCELERATE && get().name().equals(GemmAccelerate.NAME);
  }

  static String name(Libraries.Blas library) {
    return switch (library) {
      case ONE_DNN -> GemmOneDnn.NAME;
      case OPEN_BLAS -> GemmOpenBlas.NAME;
      case ACCELERATE -> GemmAccelerate.NAME;
    };
  }

  /** Loads the providers in the order of a platform. */
  static List<GemmProvider> load(Platform platform) {
    List<GemmProvider> all = new ArrayList<>();
    for (Libraries.Blas library : platform.libraries().blas()) {
      Loader loader =
          switch (library) {
            case ONE_DNN -> GemmOneDnn::open;
            case OPEN_BLAS -> GemmOpenBlas::open;
            case ACCELERATE -> GemmAccelerate::open;
          };
      all.add(load(name(library), loader));
    }
    all.add(load(GemmJava.NAME, GemmJava::open));
    return List.copyOf(all);
  }

  private static GemmProvider load(String name, Loader loader) {
    try {
      Gemm gemm = loader.open();
      return new GemmProvider(name, gemm, gemm.description() + ".");
    } catch (GemmUnavailableException e) {
      return new GemmProvider(name, null, String.valueOf(e.getMessage()));
    }
  }

  private static final class Loaded {
    static final List<GemmProvider> ALL = load(Platform.current());
  }

  @FunctionalInterface
  private interface Loader {
    Gemm open() throws GemmUnavailableException;
  }
}
