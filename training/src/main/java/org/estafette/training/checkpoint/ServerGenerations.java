package org.estafette.training.checkpoint;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.notice.Texts;
import org.estafette.platform.Folders;
import org.estafette.platform.Platform;
import org.estafette.training.wire.Protocol;

/**
 * Decides which server may write to a run's folder. Each server, before it registers any worker,
 * claims the next generation by creating a file that does not exist yet: {@code
 * epochs/epoch-00000002}. The highest generation wins. A server with a lower generation has been
 * replaced; it may write nothing more and must stop. This is how a server that was only frozen or
 * disconnected learns that another has taken over.
 *
 * <p>Creating a file exclusively is atomic on local file systems and on NFS since version 3. There
 * is no lock that a killed process could leave behind.
 */
public final class ServerGenerations {
  /** The folder of the claims, within that of the checkpoints. */
  public static final String FOLDER = "epochs";

  private static final String RELEASED = ".ended";
  private static final String RUN = "run ";
  private static final String PROCESS = "process ";
  private static final String PROTOCOL = "protocol ";
  private static final Pattern CLAIM = Pattern.compile("epoch-(\\d{8,18})");

  private ServerGenerations() {}

  /** A server's claim to a generation, in the folder of claims. Messages name the holder. */
  public record Claim(Path folder, long generation, String holder) {
    /** Tells standby nodes on other machines that the server is alive. */
    public void alive() throws IOException {
      HeartbeatFile.beat(folder.resolveSibling(""));
    }

    /** Adds to a claim from {@link #tryClaim} that its server has started. */
    public Claim serve(String server, long run) throws IOException {
      check();
      publish(name(generation), text(server, run));
      return new Claim(folder, generation, server);
    }

    /** Says that the holder has ended and why, so that nobody waits for its heartbeats to stop. */
    public void release(String reason) throws IOException {
      publish(name(generation) + RELEASED, reason);
    }

    private void publish(String name, String text) throws IOException {
      Path part = folder.resolve("." + name);
      Files.writeString(part, text, CREATE, TRUNCATE_EXISTING, SYNC);
      Platform.current().files().replace(part, folder.resolve(name));
    }

    /**
     * Checks that no later generation has been claimed.
     *
     * @throws SupersededException if one has; the message says by whom
     * @throws IOException if the folder cannot be read
     */
    public void check() throws IOException {
      long newest = newest(folder);
      if (newest > generation) {
        throw new SupersededException(
            Texts.format(
                "epoch=%s (expected %s): another server has taken this run over, %s; this one, %s,"
                    + " must stop",
                generation, newest, nameOf(folder, newest), holder));
      }
    }
  }

  /** Thrown if another server has taken over. */
  public static final class SupersededException extends IOException {
    private static final long serialVersionUID = 1;

    SupersededException(String message) {
      super(message);
    }
  }

  /**
   * Claims the next generation. The claim is on disk when this method returns.
   *
   * @param atLeast lowest acceptable generation: one above that of the newest checkpoint
   * @param holder address and process of the claiming server, for messages
   * @param run number of the run, which other processes with access to the folder need to take part
   */
  public static Claim claim(Path checkpoints, long atLeast, String holder, long run)
      throws IOException {
    Path folder = checkpoints.resolve(FOLDER);
    Files.createDirectories(folder);
    while (true) {
      long generation = Math.max(atLeast, newest(folder) + 1);
      if (create(checkpoints, generation, text(holder, run))) {
        return new Claim(folder, generation, holder);
      }
    }
  }

  /**
   * Claims exactly this generation, for a server that has yet to start. Of all who have seen the
   * one before it end, only one succeeds.
   */
  public static Optional<Claim> tryClaim(Path checkpoints, long generation, String holder)
      throws IOException {
    Path folder = Files.createDirectories(checkpoints.resolve(FOLDER));
    HeartbeatFile.beat(checkpoints);
    return create(checkpoints, generation, holder + "\n")
        ? Optional.of(new Claim(folder, generation, holder))
        : Optional.empty();
  }

  private static String text(String holder, long run) {
    long process = ProcessHandle.current().pid();
    return String.join("\n", holder, RUN + run, PROCESS + process, PROTOCOL + Protocol.VERSION, "");
  }

  /** False if another was faster. */
  private static boolean create(Path checkpoints, long generation, String content)
      throws IOException {
    Path folder = checkpoints.resolve(FOLDER);
    DurableFiles disk = new DurableFiles(CrashPoints.NONE);
    try {
      disk.write(folder.resolve(name(generation)), content.getBytes(StandardCharsets.UTF_8));
    } catch (FileAlreadyExistsException e) {
      return false;
    }
    disk.forceFolder(folder);
    disk.forceFolder(checkpoints);
    return true;
  }

  /** The reason that was given to {@link Claim#release}, if any. */
  public static Optional<String> released(Path checkpoints, long generation) throws IOException {
    try {
      return Optional.of(
          Files.readString(checkpoints.resolve(FOLDER).resolve(name(generation) + RELEASED)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** The highest claimed generation; 0 if there is none. */
  public static long newestIn(Path checkpoints) throws IOException {
    Path folder = checkpoints.resolve(FOLDER);
    return Files.isDirectory(folder) ? newest(folder) : 0;
  }

  private static long newest(Path folder) throws IOException {
    SortedSet<Long> all = claimed(folder);
    return all.isEmpty() ? 0 : all.last();
  }

  private static SortedSet<Long> claimed(Path folder) throws IOException {
    SortedSet<Long> all = new TreeSet<>();
    for (Path claim : Folders.list(folder)) {
      Matcher m = CLAIM.matcher(claim.getFileName().toString());
      if (m.matches()) {
        all.add(Long.parseLong(m.group(1)));
      }
    }
    return all;
  }

  /**
   * Number of the run, as stored with the lowest generation that has one. Call this after a claim.
   */
  public static OptionalLong firstRun(Path checkpoints) throws IOException {
    for (long generation : claimed(checkpoints.resolve(FOLDER))) {
      OptionalLong run = number(checkpoints, generation, RUN);
      if (run.isPresent()) {
        return run;
      }
    }
    return OptionalLong.empty();
  }

  /** Number of the run, as stored with the highest generation; empty if there is none. */
  public static OptionalLong run(Path checkpoints) throws IOException {
    return number(checkpoints, newestIn(checkpoints), RUN);
  }

  /** The process id, on any machine, of the server with the highest generation, if there is one. */
  public static OptionalLong process(Path checkpoints) throws IOException {
    return number(checkpoints, newestIn(checkpoints), PROCESS);
  }

  /** The {@link Protocol#VERSION} of the server with the highest generation; 0 if it names none. */
  public static long protocol(Path checkpoints) throws IOException {
    return number(checkpoints, newestIn(checkpoints), PROTOCOL).orElse(0);
  }

  private static OptionalLong number(Path checkpoints, long generation, String key)
      throws IOException {
    if (generation > 0) {
      Path claim = checkpoints.resolve(FOLDER).resolve(name(generation));
      for (String line : Files.readAllLines(claim)) {
        if (line.startsWith(key)) {
          return OptionalLong.of(Long.parseLong(line.substring(key.length())));
        }
      }
    }
    return OptionalLong.empty();
  }

  /** The {@code host:port} of the node that has claimed the highest generation, if there is one. */
  public static Optional<String> node(Path checkpoints) throws IOException {
    long newest = newestIn(checkpoints);
    return newest == 0
        ? Optional.empty()
        : Optional.of(nameOf(checkpoints.resolve(FOLDER), newest).replaceFirst(",.*", ""));
  }

  /** When the highest generation was claimed; empty if there is none. */
  public static Optional<FileTime> claimedAt(Path checkpoints) throws IOException {
    long newest = newestIn(checkpoints);
    return newest == 0
        ? Optional.empty()
        : Optional.of(Files.getLastModifiedTime(checkpoints.resolve(FOLDER).resolve(name(newest))));
  }

  private static String nameOf(Path folder, long generation) {
    try {
      return Files.readAllLines(folder.resolve(name(generation))).getFirst();
    } catch (IOException | NoSuchElementException e) {
      return "name unknown";
    }
  }

  private static String name(long generation) {
    return Texts.format("epoch-%08d", generation);
  }
}
