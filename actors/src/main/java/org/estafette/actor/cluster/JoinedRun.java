package org.estafette.actor.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.estafette.actor.control.Dismissal;
import org.estafette.actor.discovery.HostPort;
import org.estafette.actor.discovery.JoinException;
import org.estafette.actor.protocol.RunDescription;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.fault.NodeFaults;
import org.estafette.training.files.FileSource;
import org.estafette.training.files.NodeFiles;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;

/**
 * What a node keeps from one attempt to join to the next: which run is its own, where that run may
 * be found, since when it is lost, and the data and the model that were loaded for it. Thread-safe.
 */
public final class JoinedRun implements AutoCloseable {
  private final boolean keeps;
  private final boolean anyRun;
  private final CompletableFuture<Dismissal> dismissal = new CompletableFuture<>();
  private volatile @Nullable RunDescription run;
  private volatile List<HostPort> servers = List.of();

  /** On the scale of {@link System#nanoTime}; null while the node takes part. */
  private volatile @Nullable Long lostAt;

  private @Nullable RunParts kept;

  /** The faults of the newest attempt, since an injected isolation outlasts the attempt. */
  private volatile @Nullable Faults faults;

  /** The newest attempt's source of files, since kept parts outlive their own connection. */
  private volatile @Nullable FileSource source;

  /** The version of the coordinator's files, which a resume may change; null if unknown. */
  private @Nullable String version;

  private record Faults(long run, NodeFaults active) {}

  private JoinedRun(boolean keeps, boolean anyRun) {
    this.keeps = keeps;
    this.anyRun = anyRun;
  }

  /** For a node that joins only once. It keeps nothing open, and need not be closed. */
  static JoinedRun once() {
    return new JoinedRun(false, true);
  }

  /** For a node that joins again, and with {@code anyRun} may then join another run. */
  static JoinedRun repeatedly(boolean anyRun) {
    return new JoinedRun(true, anyRun);
  }

  /**
   * The parts for a run: those of the last attempt if run, configuration and files are the same,
   * otherwise new ones. The caller closes them either way.
   *
   * @throws JoinException if it is not this node's run
   */
  synchronized RunParts parts(
      RunDescription found, FileSource files, Consumer<Notice> notices, Supplier<RunParts> open) {
    RunDescription before = run;
    boolean same = isSame(found);
    boolean reusable = before != null && same && values(before).equals(values(found));
    if (keeps && (before == null || before.run() != found.run())) {
      String former = version;
      version = version(files, notices);
      reusable &= former != null && former.equals(version);
    }
    if (!reusable) {
      close(); // First, because there may not be memory for both.
    }
    run = found;
    source = files;
    RunParts parts = kept != null ? kept.retain() : open.get();
    // Training processes end with their workers, and hold the data and the model themselves.
    if (keeps && kept == null && !parts.engine().runsPrograms()) {
      kept = parts.retain();
    }
    back();
    return parts;
  }

  /** As {@link FileSource#open}, over the connection that the node has now. */
  InputStream openFile(String name, long from) throws IOException {
    return Objects.requireNonNull(source).open(name, from);
  }

  /** The configuration's values, without the comments that a resume adds. */
  private static Settings values(RunDescription run) {
    return ConfigReader.sent(run.config());
  }

  /**
   * For a node that hosts a part of the model, and so keeps nothing open between two attempts.
   *
   * @throws JoinException if it is not this node's run
   */
  public synchronized <T> T host(RunDescription found, Supplier<T> open) {
    boolean _ = isSame(found);
    close();
    run = found;
    T opened = open.get();
    back();
    return opened;
  }

  /** Whether it has the parts of workers for this run, which then are known to fit. */
  public synchronized boolean keepsParts(RunDescription found) {
    RunDescription before = run;
    return kept != null && before != null && before.firstRun() == found.firstRun();
  }

  /** Whether it is the run of the last attempt; throws if the node may join no other. */
  private boolean isSame(RunDescription found) {
    RunDescription before = run;
    boolean same = before != null && before.firstRun() == found.firstRun();
    if (before != null && !same && !anyRun) {
      throw JoinException.permanent(
          Texts.format(
              "the coordinator has started %s (expected this node's %s); start the node again to"
                  + " join it, or with --stay to join every run",
              found.title(), before.title()));
    }
    return same;
  }

  private static @Nullable String version(FileSource files, Consumer<Notice> notices) {
    try {
      return NodeFiles.version(files, notices);
    } catch (IOException e) {
      return null; // Loading tries harder, and explains a failure.
    }
  }

  /** Completed when an operator has told the node to leave, or has downed it. */
  CompletableFuture<Dismissal> dismissal() {
    return dismissal;
  }

  void faults(long number, @Nullable NodeFaults ofAttempt) {
    faults = ofAttempt == null ? null : new Faults(number, ofAttempt);
  }

  /** Whether an injected fault still cuts this node off from the run that it was in. */
  boolean isolated() {
    Faults last = faults;
    return last != null && last.active().isolated();
  }

  /** The same for a run that the node has just found. Finding another one ends the isolation. */
  boolean isolatedFrom(RunDescription found) {
    Faults last = faults;
    if (last != null && last.run() != found.run()) {
      faults = null;
    }
    return isolated();
  }

  /**
   * @throws JoinException if the node is {@link #isolatedFrom} that run
   */
  void checkHealed(RunDescription found) {
    if (isolatedFrom(found)) {
      throw JoinException.temporary("an injected fault isolates this node from " + found.title());
    }
  }

  boolean found() {
    return run != null;
  }

  /** The node has lost its run. Only the first call counts, until it is back. */
  void lost() {
    if (lostAt == null) {
      lostAt = System.nanoTime();
    }
  }

  void back() {
    lostAt = null;
  }

  /** For how long the node has been without its run; empty while it takes part. */
  Optional<Duration> lostFor() {
    return Optional.ofNullable(lostAt).map(at -> Duration.ofNanos(System.nanoTime() - at));
  }

  /** The nodes that had the server or stood by for it, when this node last saw the cluster. */
  List<HostPort> servers() {
    return servers;
  }

  void servers(List<HostPort> seen) {
    servers = List.copyOf(seen);
  }

  /** Frees what is kept. Parts that are in use stay open until their user closes them. */
  @Override
  public synchronized void close() {
    if (kept != null) {
      kept.close();
      kept = null;
    }
  }
}
