package org.estafette.training.machine;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import org.estafette.algorithm.model.LanguageModel;
import org.estafette.cache.CacheFiles;
import org.estafette.cache.UserCache;
import org.estafette.device.Device;
import org.estafette.device.Devices;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.TensorSpec;
import org.estafette.notice.Texts;

/**
 * Compares a device's loss and gradient of the {@link ProofModel} with those of the built-in engine
 * on the CPU in float32. This guards the devices and drivers that we cannot test.
 *
 * <p>Each gradient's relative error may be 0.001 in float32, 0.03 in float16 and 0.1 in bfloat16,
 * and that of the loss a tenth of this. For comparison, rounding to bfloat16 causes up to 0.016,
 * and packed examples that see each other cause 0.46.
 */
public final class DeviceProof {
  public static final String AGREES = "agrees with the reference";

  /** The device that is proved. */
  @FunctionalInterface
  public interface Candidate {
    /**
     * The mean loss over the counted targets of the model's batch, at its parameters.
     *
     * @param gradient zeros in the layout of the adapters, to be overwritten
     */
    double lossAndGradient(ProofModel model, Float32Vector gradient);
  }

  /**
   * How far a device is from the reference. An error is NaN if its result was.
   *
   * @param lossError relative
   * @param gradientError the norm of the difference over that of the reference, in the worst tensor
   * @param tolerance of the gradient; the loss may be off by a tenth of it
   */
  public record Verdict(double lossError, double gradientError, double tolerance) {
    public boolean agrees() {
      return lossError <= tolerance / 10 && gradientError <= tolerance;
    }

    /** For users; it follows the name of the device. */
    public String sentence() {
      return agrees()
          ? AGREES
          : Texts.format(
              "disagrees with the reference: the loss of a small model is off by %.1e and its"
                  + " gradient by %.1e (%s; `estafette doctor --self-test` tries again)",
              lossError, gradientError, expected());
    }

    /** The limits of both errors, for users. */
    public String expected() {
      return Texts.format("expected at most %.0e and %.0e", tolerance / 10, tolerance);
    }
  }

  private final Path note;
  private final double tolerance;
  private final Candidate candidate;

  /**
   * Computes nothing yet.
   *
   * @param identity all that could change the result: engine, libraries, device and driver
   * @param precision {@code float32}, {@code bfloat16} or {@code float16}
   */
  public DeviceProof(List<String> identity, String precision, Candidate candidate) {
    this(identity, precision, candidate, ownCode());
  }

  /** A change to the files of {@code code} expires a verdict, as builds may share a version. */
  DeviceProof(List<String> identity, String precision, Candidate candidate, List<Path> code) {
    // Several times what rounding explains, and far below what a fault does.
    this.tolerance =
        switch (precision) {
          case "float32" -> 1e-3;
          case "float16" -> 3e-2;
          case "bfloat16" -> 1e-1;
          default ->
              throw new IllegalArgumentException(
                  "precision=" + precision + " (expected float32, bfloat16 or float16)");
        };
    List<String> key = new ArrayList<>(identity);
    key.add(precision);
    code.forEach(place -> key.add(stamp(place)));
    this.note = UserCache.folder().resolve("proofs").resolve(UserCache.key(key));
    this.candidate = candidate;
  }

  /** Where the engine's Python is, the CUDA sources, and the model that calls them. */
  private static List<Path> ownCode() {
    return Stream.of(DeviceProof.class, Device.class, LanguageModel.class)
        .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
        .map(url -> Path.of(URI.create(url.toString())))
        .toList();
  }

  /** The size and the time of a jar, or of the files in a folder. */
  private static String stamp(Path place) {
    try (Stream<Path> all = Files.walk(place, FileVisitOption.FOLLOW_LINKS)) {
      List<File> files = all.map(Path::toFile).filter(File::isFile).toList();
      return files.stream().mapToLong(File::length).sum()
          + " "
          + files.stream().mapToLong(File::lastModified).max().orElse(0);
    } catch (IOException | UncheckedIOException e) {
      return "replaced"; // A build is under way; its result will have a stamp of its own.
    }
  }

  /** The verdict that this machine remembers, or else that of {@link #proveAnew}. */
  public Verdict verdict() {
    return recall(note, 2)
        .map(errors -> new Verdict(errors[0], errors[1], tolerance))
        .orElseGet(this::proveAnew);
  }

  /**
   * Computes the verdict, and remembers it in place of an earlier one. What the candidate throws is
   * passed on and not remembered: a GPU that is full today may be free tomorrow.
   */
  public Verdict proveAnew() {
    ProofModel model = ProofModel.small();
    Float32Vector gradient = Float32Vector.allocate(model.parameters().length());
    double loss = candidate.lossAndGradient(model, gradient);
    Float32Vector expected = Float32Vector.allocate(gradient.length());
    double expectedLoss;
    try (Device cpu = Devices.open("cpu")) {
      expectedLoss = model.lossAndGradient(cpu, expected);
    }
    gradient.axpy(-1, expected);
    double worst = 0;
    for (TensorSpec tensor : model.adapters().adapters().tensors()) {
      Float32Vector error = gradient.view(tensor);
      Float32Vector right = expected.view(tensor);
      worst = Math.max(worst, Math.sqrt(error.dot(error) / right.dot(right)));
    }
    Verdict verdict = new Verdict(Math.abs(loss / expectedLoss - 1), worst, tolerance);
    remember(note, verdict.lossError() + " " + verdict.gradientError());
    return verdict;
  }

  /** Remembers that the device fails like this, where trying it again would crash a process. */
  public void reject() {
    remember(note, Double.NaN + " " + Double.NaN);
    remember(timeNote(), String.valueOf(Double.POSITIVE_INFINITY));
  }

  /** The device's time in this precision, which is remembered as long as its verdict. */
  public double seconds(DoubleSupplier timer) {
    return recall(timeNote(), 1).map(numbers -> numbers[0]).orElseGet(() -> timeAnew(timer));
  }

  /** Times the device, and remembers that in place of an earlier time. */
  public double timeAnew(DoubleSupplier timer) {
    double seconds = timer.getAsDouble();
    remember(timeNote(), String.valueOf(seconds));
    return seconds;
  }

  /** The file for an answer of the device that holds as long as its verdict. */
  public Path noteOn(String question) {
    return note.resolveSibling(note.getFileName() + "-" + UserCache.key(List.of(question)));
  }

  private Path timeNote() {
    return note.resolveSibling(note.getFileName() + "-seconds");
  }

  private static Optional<double[]> recall(Path note, int count) {
    try {
      // The last word shows that the note is whole.
      String[] words = Files.readString(note).split(" ", -1);
      return words.length == count + 1 && words[count].equals("end")
          ? Optional.of(Stream.of(words).limit(count).mapToDouble(Double::parseDouble).toArray())
          : Optional.empty();
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }

  private static void remember(Path note, String numbers) {
    String text = numbers + " end";
    try {
      CacheFiles.write(note, part -> Files.writeString(part, text));
    } catch (IOException e) {
      // The next process proves the device again.
    }
  }
}
