package org.estafette.training.files;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.estafette.algorithm.data.Dataset;
import org.estafette.algorithm.data.StreamedText;
import org.estafette.format.data.corpus.DataPaths;
import org.estafette.format.data.folder.DataSetName;
import org.estafette.format.data.folder.DocumentCandidate;
import org.estafette.format.data.folder.FolderScanner;
import org.estafette.format.data.folder.ZipScanner;
import org.estafette.format.data.stream.StreamedCorpus;
import org.estafette.format.model.KnownDigests;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.Secrets;
import org.estafette.training.feed.RunData;
import org.estafette.training.files.ListedPart.Offer;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.RunParts;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a run on the disk of its server's node. They are listed when the run begins. The
 * digests of the data come from the run's manifest. Other files are read for theirs only when the
 * first node asks, on a thread of their own.
 *
 * <p>Files of text, chats and rows are only described, so that a node can check its copy. What is
 * served in their place are the run's {@link ServedSamples}.
 */
public final class ServedFiles implements FileSource, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServedFiles.class);

  /** How long a request waits for the digests before it is told to come again. */
  private static final long WAIT_MILLIS = 300;

  /** What the parts with data may take of a manifest, in equal shares. */
  private static final int MAX_DATA_BYTES = FileManifest.MAX_BYTES - (2 << 20);

  private record Served(String name, LocalFiles.File file) {}

  private record ServedBlocks(StreamedCorpus corpus, boolean withData) {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Index(byte[] manifest, Map<String, Served> byDigest) {}

  private final RunConfig config;
  private final RunData data;
  private final String tokens;
  private final RunFolder folder;
  private final List<FileExtension.Served> extras;
  private final ServedMemory memory;

  /** Null if the files of the data are served as they are. */
  private final @Nullable ServedSamples samples;

  private final List<Path> secretPlaces = new ArrayList<>();
  private final Map<Part, LocalFiles> parts = new LinkedHashMap<>();
  private final List<ListedPart> unlisted = new ArrayList<>();
  private final List<String> stamps = new ArrayList<>();
  private final AtomicLong unread = new AtomicLong();
  private final Set<String> reported = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Index> index = new CompletableFuture<>();
  private @Nullable Thread reader;

  /** Null unless the run streams its text. */
  private @Nullable ServedBlocks blocks;

  /** Lists the files that a run's workers read. Nothing in the run's folder is served as data. */
  public static ServedFiles of(RunParts parts, Path folder) {

    ServedFiles files =
        new ServedFiles(
            parts.config(),
            parts.plan().needsReference(),
            RunData.of(parts.feed()),
            parts.dataset(),
            folder,
            Extensions.all(FileExtension.class).stream().map(e -> e.serve(parts)).toList(),
            new ServedMemory(() -> Optional.of(parts.leastMemory())));
    if (parts.dataset() instanceof StreamedText text
        && text.corpus() instanceof StreamedCorpus corpus) {
      files.blocks =
          new ServedBlocks(
              corpus, parts.config().network().files().serveData() && !files.holdsSecrets());
    }
    return files;
  }

  /**
   * @param opened what the run has made of its files; null if it is to serve them as they are
   */
  ServedFiles(
      RunConfig config,
      boolean reference,
      RunData data,
      @Nullable Dataset opened,
      Path folder,
      List<FileExtension.Served> extras,
      ServedMemory memory) {
    this.memory = memory;
    this.folder = new RunFolder(folder);
    String tokens = opened == null ? "" : DataReading.contentDigest(opened);
    // A digest of the tokens would let a node test guesses about data that it may not read.
    this.tokens = config.network().files().serveData() && ListedFile.isDigest(tokens) ? tokens : "";
    if (!this.tokens.isEmpty()) {
      stamps.add(Stamps.ofTokens(tokens));
    }
    this.extras = extras;

    this.config = config;
    this.data = data;
    secretPlaces.add(folder);
    for (String key : List.of("security.keys", "management.password-file")) {
      String path = config.source().getString("estafette." + key);
      if (!path.isEmpty()) {
        secretPlaces.add(Path.of(path));
      }
    }
    secretPlaces.replaceAll(ServedFiles::real);
    ConfiguredFiles configured = new ConfiguredFiles(config);
    for (Part part : Part.values()) {
      if (configured.isRead(part, reference)) {
        list(part, configured);
      }
    }
    this.samples =
        opened != null && configured.isRead(Part.DATA, false) && !configured.usesWholeFiles()
            ? new ServedSamples(opened, folder)
            : null;
  }

  private void list(Part part, ConfiguredFiles configured) {
    try {
      LocalFiles files = configured.list(part);
      stamps.add(Stamps.line(part, files));
      if (part.isData()) {
        stamps.add(Stamps.withoutOutput(part, files));
      }
      parts.put(part, files);
      unread.addAndGet(files.bytes());
    } catch (IOException e) {
      cannotRead(part, e);
      stamps.add(Stamps.unknown(part));
      unlisted.add(ListedPart.without(part, Offer.UNKNOWN, "it cannot list the files"));
    }
  }

  /** Whether every node that joins may read all that the run uses of its data. */
  public boolean servesData() {
    try {
      for (Map.Entry<Part, LocalFiles> e : parts.entrySet()) {
        if (e.getKey().isData() && !whyWithheld(e.getKey(), e.getValue()).isEmpty()) {
          return false;
        }
      }
    } catch (IOException unreadable) {
      return false;
    }
    return unlisted.isEmpty()
        && config.network().files().serveData()
        && (blocks == null || blocks.withData());
  }

  /** Whether a key, or the run's own output, is among the files of a streamed text. */
  private boolean holdsSecrets() {
    ConfiguredFiles configured = new ConfiguredFiles(config);
    for (Part part : Part.values()) {
      if (part.isData()
          && configured.namesFile(part)
          && DataSetName.of(configured.value(part)) == null) {
        try {
          if (configured.list(part).files().stream().anyMatch(file -> isSecret(file.path()))) {
            LOG.warn(
                "the run's {} is not served, because it contains a key or the run's own output",
                part.label);
            return true;
          }
        } catch (IOException e) {
          cannotRead(part, e);
          return true;
        }
      }
    }
    return false;
  }

  /** The reason stays in this machine's log, as it may name any path. */
  private static void cannotRead(Part part, IOException e) {
    LOG.warn("nodes can neither check nor fetch the run's {}: {}", part.label, e.toString());
  }

  @Override
  public String stamps() {
    return String.join("\n", stamps) + "\n";
  }

  /** While the digests are being computed, the manifest only says how much is left. */
  @Override
  public byte[] manifest() throws IOException {
    Index ready = await();
    return ready == null ? FileManifest.pending(unread.get(), data).json() : ready.manifest();
  }

  @Override
  public InputStream open(String sha256, long from) throws IOException {
    if (sha256.equals(ServedMemory.NAME)) {
      return memory.open();
    }
    if (blocks != null && blocks.corpus().receive(sha256)) {
      return InputStream.nullInputStream();
    }
    InputStream block =
        blocks == null ? null : blocks.corpus().serve(sha256, from, blocks.withData());
    if (block != null) {
      return block;
    }
    for (FileExtension.Served extra : extras) {
      InputStream own = extra.open(sha256, from);
      if (own != null) {
        return own;
      }
    }
    Index ready = await();
    if (ready == null) {
      throw new IOException("the coordinator is still reading its files");
    }
    Served served = ready.byDigest().get(sha256);
    if (served == null || from < 0) {
      throw new FileNotFoundException("the run serves no such file");
    }
    if (!isIntact(served.file(), sha256)) {
      if (reported.add(sha256)) {
        LOG.warn("{} has changed since the run began, and is not served", served.file().path());
      }
      throw new FileNotFoundException(changed(served.name()));
    }
    // What is written to it from now on fails the node's own check.
    return Channels.newInputStream(FileChannel.open(served.file().path()).position(from));
  }

  /** A file that was only touched, or restored, is still the run's. */
  private static boolean isIntact(LocalFiles.File file, String sha256) {
    try {
      return file.isUnchanged()
          || (file.path().toFile().length() == file.version().size()
              && KnownDigests.of(file.path(), _ -> {}).equals(sha256));
    } catch (IOException e) {
      return false;
    }
  }

  private static String changed(String name) {
    return name + " has changed on the coordinator since the run began";
  }

  private @Nullable Index await() throws IOException {
    startReader();
    try {
      return index.get(WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return null;
    } catch (ExecutionException e) {
      throw new IOException("the coordinator has stopped reading its files", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  private synchronized void startReader() {
    if (reader == null && !index.isDone()) {
      reader = Thread.ofPlatform().daemon().name("estafette-digests").start(this::read);
    }
  }

  private void read() {
    try {
      List<ListedPart> listed = new ArrayList<>(unlisted);
      Map<String, List<Long>> phrases = new HashMap<>();
      Map<String, Served> byDigest = new HashMap<>();
      DataManifest recorded = recorded();
      String withoutSamples = samples == null ? "" : serveSamples(samples, listed, byDigest);
      parts.forEach((part, files) -> {
        LocalFiles known = recorded == null ? files : files.recordedIn(recorded, part);
        listed.add(describe(part, known, withoutSamples, byDigest, phrases));
      });
      index.complete(new Index(FileManifest.of(listed, phrases, data, tokens).json(), byDigest));
    } catch (RuntimeException e) {
      LOG.error("cannot make the manifest of the run's files", e);
      index.completeExceptionally(e);
    }
  }

  private @Nullable DataManifest recorded() {
    try {
      return DataManifest.read(folder).orElse(null);
    } catch (IOException | ConfigException e) {
      LOG.warn("the data is hashed again, because its manifest cannot be read: {}", e.toString());
      return null;
    }
  }

  /** Returns why they are not served; empty if they are. */
  private String serveSamples(
      ServedSamples made, List<ListedPart> listed, Map<String, Served> byDigest) {
    if (!servesData()) {
      return "it withholds another part of its data";
    }
    try {
      LocalFiles file = made.write();
      unread.addAndGet(file.bytes());
      listed.add(serve(Part.SAMPLES, file, byDigest));
      return "";
    } catch (IOException e) {
      if (!index.isDone()) {
        LOG.warn("nodes cannot fetch the run's samples: {}", e.toString());
      }
      return "it cannot write its samples to the run's folder, and its log says why";
    }
  }

  /**
   * @param withoutSamples why the run's samples are not served; empty if they are
   * @param byDigest receives the files that are served
   * @param phrases receives those of a part of the data
   */
  private ListedPart describe(
      Part part,
      LocalFiles files,
      String withoutSamples,
      Map<String, Served> byDigest,
      Map<String, List<Long>> phrases) {
    try {
      boolean ofSamples = part.isData() && samples != null;
      String withheld = whyWithheld(part, files);
      withheld = withheld.isEmpty() && ofSamples ? withoutSamples : withheld;
      if (withheld.isEmpty() && part.isData()) {
        phrases.put(part.key, phrases(files));
      }
      if (withheld.isEmpty() && !ofSamples) {
        return serve(part, files, byDigest);
      }
      String digest = files.digest(bytes -> unread.addAndGet(-bytes));
      return withheld.isEmpty()
          ? ListedPart.ofSamples(part, files.name(), files.bytes(), digest)
          : ListedPart.withheld(part, withheld, files.bytes(), digest);
    } catch (LocalFiles.ChangedException e) {
      LOG.warn("{} of the run's {} has changed since the run began", e.name, part.label);
      boolean secret = part.isData() && !config.network().files().serveData();
      return ListedPart.without(part, Offer.CHANGED, changed(secret ? "a file" : e.name));
    } catch (IOException e) {
      if (!index.isDone()) {
        cannotRead(part, e);
      }
      return ListedPart.without(part, Offer.UNKNOWN, "it cannot read the files");
    }
  }

  private ListedPart serve(Part part, LocalFiles files, Map<String, Served> byDigest)
      throws IOException {
    List<ListedFile> listed = files.read(bytes -> unread.addAndGet(-bytes));
    for (int i = 0; i < listed.size(); i++) {
      LocalFiles.File file = files.files().get(i);
      byDigest.put(listed.get(i).sha256(), new Served(files.nameOf(file), file));
    }
    // Readers of data go by names. The folder of a model by name is called after its commit.
    String name =
        part.isData() || files.files().getFirst().name().isEmpty() ? files.name() : part.label;
    return new ListedPart(
        part.key, Offer.SERVED, "", name, files.bytes(), ListedPart.digest(listed), listed);
  }

  /** None of a zip or of token files, in which no phrase could be found. */
  private List<Long> phrases(LocalFiles files) throws IOException {
    if (isZip(files) || (samples == null && config.data().isText())) {
      return List.of();
    }
    return SharedPhrases.of(
        samples == null ? SharedPhrases.passages(files) : samples.passages(SharedPhrases.PASSAGES),
        files);
  }

  private static boolean isZip(LocalFiles files) {
    return Files.isRegularFile(files.root()) && DataPaths.isZip(files.root());
  }

  /** Empty if the part is served, or the samples that come from it. */
  private String whyWithheld(Part part, LocalFiles files) throws IOException {
    if (part.isData() && !config.network().files().serveData()) {
      return "it keeps its data to itself (files.serve-data)";
    }
    if (files.files().isEmpty()) {
      return "it has no files";
    }
    String secret = part.isData() ? secretIn(files) : "";
    if (!secret.isEmpty()) {
      return "it contains " + secret + ", which is a key or the output of a run";
    }
    if (part.isData() && samples != null) {
      return "";
    }
    long length = 0;
    for (LocalFiles.File file : files.files()) {

      if (!ListedFile.isLocation(files.nameOf(file)) || !ListedFile.isName(files.name())) {
        return "the name of " + files.nameOf(file) + " is too long, or has special characters";
      }
      length += 110 + 3L * file.name().length();
    }
    return files.files().size() <= FileManifest.MAX_FILES
            && length <= MAX_DATA_BYTES / (config.data().paths().size() + 1)
        ? ""
        : Texts.format("its %,d files are too many; a zip of them is served", files.files().size());
  }

  /** The name of a file that the run may have read or would serve, and must not; or empty. */
  private String secretIn(LocalFiles files) throws IOException {
    Stream<String> secrets =
        files.files().stream().filter(file -> isSecret(file.path())).map(files::nameOf);
    if (isZip(files)) {
      try (ZipScanner zip = ZipScanner.open(files.root())) {
        // The samples have nothing of the runs in a zip, but a zip that is served whole has.
        List<String> entries = new ArrayList<>(samples == null ? zip.runs() : List.of());
        entries.replaceAll(run -> run + FolderScanner.RUN_MARK);
        DocumentCandidate.names(zip.candidates(true)).stream()
            .filter(name -> Secrets.FILES.contains(name.substring(name.lastIndexOf('/') + 1)))
            .forEach(entries::add);
        secrets = Stream.concat(secrets, entries.stream());
      }
    }
    return secrets.findFirst().orElse("");
  }

  private boolean isSecret(Path file) {
    Path real = real(file);
    return Secrets.FILES.contains(String.valueOf(file.getFileName()))
        || Secrets.FILES.contains(String.valueOf(real.getFileName()))
        || secretPlaces.stream().anyMatch(real::startsWith);
  }

  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      return path.toAbsolutePath().normalize();
    }
  }

  /** Stops computing digests. */
  @Override
  public synchronized void close() {
    extras.forEach(FileExtension.Served::close);
    if (samples != null) {
      samples.close();
    }
    index.completeExceptionally(new IOException("the run is over"));
    if (reader != null) {
      reader.interrupt();
    }
  }
}
