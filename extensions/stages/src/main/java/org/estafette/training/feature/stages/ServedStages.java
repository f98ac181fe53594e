package org.estafette.training.feature.stages;

import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.estafette.format.download.Retries;
import org.estafette.format.model.KnownDigests;
import org.estafette.memory.StoredMatrix;
import org.estafette.memory.StoredWeights;
import org.estafette.memory.TensorSpec;
import org.estafette.platform.Sha256;
import org.estafette.training.files.ExtraFiles;
import org.estafette.training.files.FileExtension;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What stage hosts get from a run: its facts, and single tensors of its frozen model. These are
 * read for their digests only when the first host asks, on a thread of their own.
 */
public final class ServedStages implements FileExtension.Served {
  /** These are named like files, so that every route carries them. */
  static final String FACTS = KnownDigests.ofLines(List.of("the facts for stages"));

  static final String TENSORS = KnownDigests.ofLines(List.of("the tensors of the frozen model"));

  private static final Logger LOG = LoggerFactory.getLogger(ServedStages.class);

  /** How long a request waits for the digests before it is told to come again. */
  private static final long WAIT_MILLIS = 300;

  private record Index(byte[] list, Map<String, MemorySegment> byDigest) {}

  private final RunParts parts;
  private final AtomicLong unread = new AtomicLong();
  private final CompletableFuture<Index> index = new CompletableFuture<>();
  private @Nullable Thread reader;

  public ServedStages(RunParts parts) {
    this.parts = parts;
  }

  @Override
  public @Nullable InputStream open(String name, long from) throws IOException {
    if (name.equals(FACTS)) {
      return rest(ExtraFiles.json(facts()), from);
    }
    if (name.equals(TENSORS)) {
      return rest(list(), from);
    }
    MemorySegment tensor =
        index.isDone() && !index.isCompletedExceptionally()
            ? index.resultNow().byDigest().get(name)
            : null;
    return tensor == null || from < 0 ? null : new TensorStream(tensor, from);
  }

  /**
   * Every node asks for the facts, so a failure here must not keep out the workers with the whole
   * model.
   */
  private StageFacts facts() throws FileNotFoundException {
    Optional<StageFacts> known = Optional.empty();
    try {
      known = ConfiguredStages.find(parts).map(ConfiguredStages::facts);
    } catch (RuntimeException e) {
      LOG.warn("no node can be a stage", e);
    }
    return known.orElseThrow(() -> new FileNotFoundException("the run has no stages"));
  }

  private static InputStream rest(byte[] whole, long from) {
    int start = Math.clamp(from, 0, whole.length);
    return new ByteArrayInputStream(whole, start, whole.length - start);
  }

  private byte[] list() throws IOException {
    startReader();
    try {
      return index.get(WAIT_MILLIS, TimeUnit.MILLISECONDS).list();
    } catch (TimeoutException e) {
      return ExtraFiles.json(new TensorList(Math.max(1, unread.get()), List.of()));
    } catch (ExecutionException e) {
      throw e.getCause() instanceof InterruptedIOException
          ? new IOException("the coordinator has stopped reading its model", e)
          : new FileNotFoundException("the coordinator cannot read it, and its log says why");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  private synchronized void startReader() {
    if (reader == null && !index.isDone()) {
      reader = Thread.ofPlatform().daemon().name("estafette-tensor-digests").start(this::read);
    }
  }

  private void read() {
    try {
      List<TensorList.Tensor> listed = new ArrayList<>();
      Map<String, MemorySegment> byDigest = new HashMap<>();
      StoredWeights weights =
          ConfiguredStages.find(parts).flatMap(ConfiguredStages::base).orElse(null);
      if (weights != null) {
        unread.set(weights.bytes());
        for (TensorSpec spec : weights.layout().tensors()) {
          Retries.checkInterrupt();
          StoredMatrix matrix = weights.get(spec.name());
          long size = matrix.bytes().byteSize();
          String digest = digest(matrix.bytes());
          listed.add(new TensorList.Tensor(spec.name(), matrix.format(), size, digest));
          byDigest.put(digest, matrix.bytes());
          unread.addAndGet(-size);
        }
      }
      index.complete(new Index(ExtraFiles.json(new TensorList(0, listed)), byDigest));
    } catch (IOException | RuntimeException e) {
      if (index.completeExceptionally(e)) {
        LOG.error("cannot serve the frozen model to stages", e);
      }
    }
  }

  private static String digest(MemorySegment tensor) throws IOException {
    MessageDigest sha = Sha256.start();
    try (InputStream in = new DigestInputStream(new TensorStream(tensor, 0), sha)) {
      in.transferTo(OutputStream.nullOutputStream());
    }
    return HexFormat.of().formatHex(sha.digest());
  }

  @Override
  public synchronized void close() {
    index.completeExceptionally(new InterruptedIOException("the run is over"));
    if (reader != null) {
      reader.interrupt();
    }
  }
}
