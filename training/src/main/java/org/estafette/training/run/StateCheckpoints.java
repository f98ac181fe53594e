package org.estafette.training.run;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.estafette.algorithm.ModelState;
import org.estafette.algorithm.guard.GuardState;
import org.estafette.algorithm.outer.AveragingOuter;
import org.estafette.algorithm.server.OpenSteps;
import org.estafette.algorithm.server.ServerState;
import org.estafette.algorithm.server.WorkerRecord;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.notice.Notice;
import org.estafette.simulation.SimulationState;
import org.estafette.training.checkpoint.Checkpoint;
import org.estafette.training.checkpoint.CheckpointException;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.CompositeFormat;
import org.estafette.training.checkpoint.ServerGenerations;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.checkpoint.VectorDigests;
import org.estafette.training.checkpoint.Verification;
import org.estafette.training.checkpoint.WriteGuard;
import org.estafette.training.exchange.CompositeModel;
import org.estafette.training.exchange.OptimizerSnapshot;
import org.estafette.training.exchange.Protection;
import org.estafette.training.fault.CrashInjection;
import org.estafette.training.method.ConfiguredMethods;
import org.estafette.training.migration.EarlierFields;
import org.estafette.training.model.ConfiguredModel;
import org.estafette.training.model.SavedModel;
import org.estafette.training.model.ScriptFiles;
import org.estafette.training.monitor.SavedCounters;
import org.estafette.training.monitor.ScriptProgress;
import org.estafette.training.monitor.WorkGaps;
import org.estafette.training.record.Metric;
import org.estafette.training.record.RunFolder;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/** Writes a server's or a simulation's state as a checkpoint, and reads it back. */
public final class StateCheckpoints {
  private static final String STATE = "server.json";
  private static final String COUNTERS = "run.json";
  private static final String PUSHES = "pushes.json";
  private static final String SIMULATION = "simulation.json";
  private static final String SIMULATION_VECTOR = "simulation-";
  private static final String INTERRUPTED_SIMULATION = "interrupted_simulation";
  private static final String LENGTHS = "simulation_lengths";
  private static final String OTHER_DATA = "other_data_steps";
  private static final String GAPS = "gaps";
  private static final String SCRIPTS = "scripts";
  private static final String DIGESTS = "digests";
  private static final String GENERATION = "epoch";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final CheckpointStore store;
  private final Layout layout;
  private final SavedModel model;
  private final @Nullable CompositeModel composite;
  private final String run;
  private final Protection protection;
  private final CheckpointPlace place;
  private final ScriptFiles scriptFiles;
  private final Optional<SavedOptimizer> inner;
  private volatile WriteGuard extraGuard = WriteGuard.NONE;

  /** A composite model has no digests. Until its version changes, it equals this checkpoint. */
  private volatile @Nullable Path resumedFrom;

  private volatile long firstRun;
  private volatile long generation;
  private volatile WriteGuard guard = WriteGuard.NONE;

  private final Object claiming = new Object();
  private volatile @Nullable Held held;
  private volatile ServerGenerations.@Nullable Claim elected;

  private record Held(ServerGenerations.Claim claim, String holder, long number) {}

  /** The part of a {@link ServerState} that is not a vector. */
  private record Scalars(
      int schema,
      @JsonProperty("epoch") long generation,
      long version,
      long counter,
      long localSteps,
      long tokens,
      long sent,
      boolean finished,
      long[] shardProgress,
      List<WorkerRecord> workers,
      GuardState guard,
      List<OpenSteps> open,
      long samples) {}

  StateCheckpoints(Path folder, int keep, String run, RunParts parts) throws IOException {
    this.store = new CheckpointStore(folder, keep);
    this.layout = parts.model().layout();
    this.model = parts.model().saved();
    this.composite = parts.exchange().composite().orElse(null);
    this.run = run;
    this.protection = parts.protection();
    this.place = new CheckpointPlace(parts.config(), parts.feed());
    this.scriptFiles = ScriptFiles.beside(folder);
    Optional<OptimizerSnapshot> snapshot = parts.exchange().optimizerSnapshot();
    this.inner =
        snapshot.map(
            s -> new SavedOptimizer(s, ConfiguredMethods.optimizerName(parts.config()), layout));
  }

  /** The worker's part of a checkpoint, which is written if it has been reserved. */
  public Optional<OptimizerSnapshot> optimizerSnapshot() {
    return inner.map(SavedOptimizer::snapshot);
  }

  public Path folder() {
    return store.folder();
  }

  /** Injects a fault: writes fail as on a full disk while {@code full} returns true. */
  public void diskFull(BooleanSupplier full) {
    store.diskFull(full);
  }

  public CheckpointStore store() {
    return store;
  }

  /** Changes how many checkpoints are kept, from the next write on. */
  public void keep(int checkpoints) {
    store.keep(checkpoints);
  }

  /** Also keeps the newest checkpoint up to each of these versions. */
  public void spare(Supplier<List<Long>> versions) {
    store.spare(versions);
  }

  /** The newest intact checkpoint up to that version; null if there is none. */
  public @Nullable Path upTo(long version) throws IOException {
    return store.upTo(version);
  }

  /**
   * Writes a state whose vectors do not change meanwhile. If there already is an intact checkpoint
   * of this version, it is kept: no push has arrived since.
   *
   * @param counters the run's counters at that time
   * @return the checkpoint's folder
   */
  public Path write(ServerState state, SavedCounters counters) throws IOException {
    return write(state, counters, Map.of());
  }

  /** The same for the server of a simulation whose other parts cannot be saved. */
  public Path writeServerOfSimulation(ServerState state, SavedCounters counters, boolean finished)
      throws IOException {
    return write(state, counters, finished ? Map.of() : Map.of(INTERRUPTED_SIMULATION, true));
  }

  /** Whether the checkpoint has only the server of a simulation that was interrupted. */
  public static boolean ofInterruptedSimulation(StoredCheckpoint checkpoint) {
    return checkpoint.attributes().containsKey(INTERRUPTED_SIMULATION);
  }

  private Path write(ServerState state, SavedCounters counters, Map<String, Object> attributes)
      throws IOException {
    Path existing = findExisting(state);
    if (existing != null) {
      return existing;
    }
    Checkpoint.Builder b = builder(state).file(COUNTERS, JSON.writeValueAsBytes(counters));
    attributes.forEach(b::attribute);
    if (!counters.unwritten().isEmpty()) {
      b.file(PUSHES, Json.LINES.writeValueAsBytes(counters.unwritten().toArray(Metric[]::new)));
    }
    if (!counters.otherDataSteps().isEmpty()) {
      b.attribute(OTHER_DATA, counters.otherDataSteps());
    }
    if (!counters.gaps().equals(WorkGaps.Lasting.NONE)) {
      b.attribute(GAPS, Json.LINES.convertValue(counters.gaps(), Map.class));
    }
    if (counters.scripts() != null) {
      b.attribute(SCRIPTS, Json.LINES.convertValue(counters.scripts(), Map.class));
    }
    if (inner.isPresent()) {
      inner.get().addTo(b, state.localSteps());
    }
    return store.write(b.build());
  }

  /**
   * Whether the run accounts for what it reveals of its data. A checkpoint may then add nothing.
   */
  public boolean ofSecretData() {
    return protection.account().isPresent();
  }

  /** Replaces the best checkpoint. It has no training state, so no run can resume from it. */
  public StoredCheckpoint writeBest(
      FlatVector parameters, long version, long tokens, Map<String, byte[]> files)
      throws IOException {
    return writeBest(
        Checkpoint.builder(run, version)
            .model(layout, Variances.clamped(layout, parameters), model.names()),
        tokens,
        files);
  }

  /** The same for a composite model. */
  public StoredCheckpoint writeBest(
      ModelState state, long version, long tokens, Map<String, byte[]> files) throws IOException {
    return writeBest(withComposite(Checkpoint.builder(run, version), state), tokens, files);
  }

  private Checkpoint.Builder withComposite(Checkpoint.Builder b, ModelState state) {
    return b.composite(Objects.requireNonNull(composite).writer(state), model.names());
  }

  private StoredCheckpoint writeBest(Checkpoint.Builder b, long tokens, Map<String, byte[]> files)
      throws IOException {
    describeModel(b);
    files.forEach(b::file);
    scriptFiles.addTo(b);
    b.attribute("tokens", tokens).attribute("vectors", List.of(ServerState.PARAMETERS));
    CheckpointStore best = new CheckpointStore(folder().resolveSibling(RunFolder.BEST), 1);
    best.guard(guard);
    best.takeRoomFrom(store);
    return best.replaceAll(b.build());
  }

  /** The best checkpoint; null if there is none that is intact. */
  public @Nullable StoredCheckpoint best() throws IOException {
    Path best = folder().resolveSibling(RunFolder.BEST);
    return Files.isDirectory(best) ? new CheckpointStore(best, 1).latest().checkpoint() : null;
  }

  /** The run's counters at that checkpoint; null if it has none. */
  public @Nullable SavedCounters counters(StoredCheckpoint checkpoint) throws IOException {
    return checkpoint.files().contains(COUNTERS)
        ? JSON.readValue(checkpoint.file(COUNTERS), SavedCounters.class)
            .with(
                JSON.convertValue(
                    checkpoint.attributes().getOrDefault(OTHER_DATA, Map.of()),
                    new TypeReference<Map<String, Long>>() {}),
                Json.LINES.convertValue(
                    checkpoint.attributes().getOrDefault(GAPS, WorkGaps.Lasting.NONE),
                    WorkGaps.Lasting.class),
                Json.LINES.convertValue(
                    checkpoint.attributes().get(SCRIPTS), ScriptProgress.Saved.class),
                unwritten(checkpoint))
        : null;
  }

  private static List<Metric.PushRecord> unwritten(StoredCheckpoint checkpoint) throws IOException {
    return checkpoint.files().contains(PUSHES)
        ? List.of(Json.LINES.readValue(checkpoint.file(PUSHES), Metric.PushRecord[].class))
        : List.of();
  }

  /**
   * Claims the next generation, above those of all earlier servers and checkpoints. This object can
   * then write until another server claims a later generation.
   *
   * @param holder name of the claiming server, for log messages
   * @param number of the run
   */
  public ServerGenerations.Claim claim(String holder, long number) throws IOException {
    long saved = 0;
    ServerGenerations.Claim early = elected;
    if (ServerGenerations.newestIn(store.folder()) == 0) {
      // The checkpoints may have been copied without the claims.
      StoredCheckpoint newest = store.latest().checkpoint();
      saved = newest == null ? 0 : scalars(newest).generation();
    }
    ServerGenerations.Claim claim =
        early != null
            ? early.serve(holder, number)
            : ServerGenerations.claim(store.folder(), saved + 1, holder, number);
    CrashInjection.reached(CrashInjection.CLAIMED);
    guard = WriteGuard.of(claim).and(extraGuard);
    store.guard(guard);
    firstRun = ServerGenerations.firstRun(store.folder()).orElse(number);
    generation = claim.generation();
    held = new Held(claim, holder, number);
    return claim;
  }

  /**
   * Claims another generation for a server that goes back to a checkpoint, and returns it.
   *
   * @throws ServerGenerations.SupersededException if another server has taken over
   */
  public long claimNext() throws IOException {
    synchronized (claiming) {
      Held former = Objects.requireNonNull(held, "the first claim");
      former.claim().check();
      return claim(former.holder(), former.number()).generation();
    }
  }

  /**
   * Shows that the server with this object's latest claim is alive.
   *
   * @param beat false to only check the claim
   * @throws ServerGenerations.SupersededException if another server has taken over
   */
  public void renewClaim(boolean beat) throws IOException {
    synchronized (claiming) {
      ServerGenerations.Claim claim = Objects.requireNonNull(held, "the first claim").claim();
      claim.check();
      if (beat) {
        claim.alive();
      }
    }
  }

  /** Has {@link #claim} use one that this process holds already. */
  public void adopt(ServerGenerations.Claim claim) {
    elected = claim;
  }

  /** The latest generation that this object has claimed; 0 if none. */
  public long claimedGeneration() {
    synchronized (claiming) {
      return generation;
    }
  }

  /** Whether {@link #claim} was called, and no other server has made a later claim. */
  public boolean isNewestServer() throws IOException {
    return generation > 0 && ServerGenerations.newestIn(store.folder()) == generation;
  }

  /** The number that the run had at its first start; 0 before {@link #claim}. */
  public long firstRun() {
    return firstRun;
  }

  /** Adds a check before each change on disk, so that tests can crash or stall a write. */
  public void guard(WriteGuard guard) {
    extraGuard = guard;
    this.guard = guard;
    store.guard(guard);
  }

  private @Nullable Path findExisting(ServerState state) throws IOException {
    StoredCheckpoint newest = store.latest().checkpoint();
    if (newest == null || newest.version() != state.version()) {
      return null;
    }
    Object generation = newest.attributes().get(GENERATION);
    Object digests = newest.attributes().get(DIGESTS);
    boolean formerServer = generation instanceof Number n && n.longValue() != state.generation();
    boolean differs =
        state.model() != null
            ? formerServer && !newest.folder().equals(resumedFrom)
            : digests != null && !digests.equals(VectorDigests.of(state.vectors()));
    if (differs) {
      // The same version can have other contents: the previous server's last pushes were lost with
      // it, or a direct exchange has since delivered the values of this server's last pushes.
      store.setAside(newest);
      return null;
    }
    return newest.folder();
  }

  /** Writes a whole simulation; the server's parameters are the model. */
  public Path write(SimulationState state) throws IOException {
    Path existing = findExisting(state.server());
    if (existing != null) {
      return existing;
    }
    SimulationCodec.Encoded encoded =
        SimulationCodec.write(state.withServer(state.server().withModel(null)));
    Checkpoint.Builder b = builder(state.server());
    b.file(SIMULATION, encoded.json());
    b.attribute("simulation_vectors", encoded.vectors().size());
    List<Long> lengths = encoded.vectors().stream().map(FlatVector::length).toList();
    if (lengths.stream().anyMatch(n -> n != layout.length())) {
      b.attribute(LENGTHS, lengths);
    }
    for (int i = 0; i < lengths.size(); i++) {
      Layout form = layoutOf(lengths.get(i));
      FlatVector vector = encoded.vectors().get(i);
      if (vector.length() != form.length()) {
        FlatVector padded = Float32Vector.allocate(form.length());
        prefix(padded, vector.length()).copyFrom(vector);
        vector = padded;
      }
      b.vector(SIMULATION_VECTOR + i, form, vector);
    }
    return store.write(b.build());
  }

  /** Most vectors have the model's tensors; the state of a push codec may have any length. */
  private Layout layoutOf(long length) {
    return length == layout.length() ? layout : Layout.of("values", Math.toIntExact(length));
  }

  private static Float32Vector prefix(FlatVector padded, long length) {
    return Float32Vector.wrap(((Float32Vector) padded).segment().asSlice(0, length * Float.BYTES));
  }

  private Checkpoint.Builder builder(ServerState state) throws IOException {
    Checkpoint.Builder b = Checkpoint.builder(run, state.version());
    state
        .vectors()
        .forEach((name, vector) -> {
          if (name.equals(ServerState.PARAMETERS)) {
            b.model(layout, Variances.clamped(layout, vector), model.names());
          } else {
            b.vector(name, layout, vector);
          }
        });
    if (state.model() != null) {
      withComposite(b, state.model());
    }
    describeModel(b);
    scriptFiles.addTo(b);
    GuardState guard = state.guard();
    if (ofSecretData()) {
      protection.account().orElseThrow().files().forEach(b::file);
      // The norms of single pushes have no noise, and the guard of such a run does not use them.
      guard = new GuardState(List.of(), guard.refusedInARow(), guard.suspects(), List.of());
    }
    b.file(
        STATE,
        JSON.writeValueAsBytes(
            new Scalars(
                state.schema(),
                state.generation(),
                state.version(),
                state.counter(),
                state.localSteps(),
                state.tokens(),
                state.sent(),
                state.finished(),
                state.shardProgress(),
                state.workers(),
                guard,
                state.open(),
                state.samples())));
    b.attribute("tokens", state.tokens()).attribute("local_steps", state.localSteps());
    b.attribute("vectors", new ArrayList<>(state.vectors().keySet()));
    b.attribute(DIGESTS, VectorDigests.of(state.vectors()));
    b.attribute(GENERATION, state.generation());
    place.addTo(b, state);
    return b;
  }

  private void describeModel(Checkpoint.Builder b) {
    if (!model.config().isEmpty()) {
      b.modelConfig(model.config());
    }
    if (model.adapters()) {
      b.adapters();
    }
    model.files().forEach(b::file);
  }

  /** The newest intact checkpoint, with reports on corrupt ones. */
  public CheckpointStore.Search latest() throws IOException {
    return store.latest();
  }

  /** Reports on corrupt checkpoints, one line each. */
  public static List<Notice> reports(CheckpointStore.Search search) {
    return search.corrupt().stream().map(Verification::toString).map(Notice::plain).toList();
  }

  /** Reads a checkpoint's state into new vectors, and fills the {@link #optimizerSnapshot}. */
  public ServerState read(StoredCheckpoint checkpoint) throws IOException {
    Scalars s = scalars(checkpoint);
    SequencedMap<String, FlatVector> vectors = new LinkedHashMap<>();
    ModelState held = composite(checkpoint, composite, model);
    resumedFrom = checkpoint.folder();
    for (Object name : vectorNames(checkpoint)) {
      FlatVector vector = Float32Vector.allocate(layout.length());
      if (name.equals(ServerState.PARAMETERS)) {
        checkpoint.readModel(layout, vector, ScriptFiles.namesIn(checkpoint, model.names()));
      } else {
        checkpoint.readVector((String) name, layout, vector);
      }
      vectors.put((String) name, vector);
    }
    Object saved = checkpoint.attributes().get(DIGESTS);
    Map<String, String> seen = VectorDigests.of(vectors);
    if (saved != null && !saved.equals(seen)) {
      throw new CheckpointException(
          checkpoint.folder() + ": vectors are " + seen + " (expected " + saved + ")");
    }
    if (inner.isPresent()) {
      inner.get().read(checkpoint, s.localSteps());
    }
    return place.renumbered(checkpoint, state(s, vectors, held));
  }

  /** The state in a checkpoint as it was saved, without its model. */
  public static ServerState withoutModel(StoredCheckpoint checkpoint) throws IOException {
    return state(scalars(checkpoint), new LinkedHashMap<>(), null);
  }

  private static Scalars scalars(StoredCheckpoint checkpoint) throws IOException {
    return JSON.readValue(EarlierFields.complete(checkpoint.file(STATE)), Scalars.class);
  }

  private static ServerState state(
      Scalars s, SequencedMap<String, FlatVector> vectors, @Nullable ModelState held) {
    return new ServerState(
        s.schema(),
        s.generation(),
        s.version(),
        s.counter(),
        s.localSteps(),
        s.tokens(),
        s.sent(),
        s.finished(),
        s.shardProgress(),
        s.workers(),
        List.of(),
        Double.NaN,
        vectors,
        s.guard(),
        s.open(),
        held,
        s.samples());
  }

  /**
   * The composite model in a checkpoint of that run; null if both have a single one.
   *
   * @throws CheckpointException if only one of the two is composite
   */
  public static @Nullable ModelState composite(StoredCheckpoint checkpoint, RunParts parts)
      throws IOException {
    return composite(checkpoint, parts.exchange().composite().orElse(null), parts.model().saved());
  }

  private static @Nullable ModelState composite(
      StoredCheckpoint checkpoint, @Nullable CompositeModel ofRun, SavedModel model)
      throws IOException {
    if (ofRun == null && checkpoint.isComposite()) {
      throw CompositeFormat.of(checkpoint).notOfRun(checkpoint);
    }
    return ofRun == null ? null : ofRun.read(checkpoint, model.names());
  }

  /** The model parameters in a checkpoint of that model. */
  public static Float32Vector parameters(StoredCheckpoint checkpoint, ConfiguredModel model)
      throws IOException {
    Float32Vector vector = Float32Vector.allocate(model.layout().length());
    checkpoint.readModel(
        model.layout(), vector, ScriptFiles.namesIn(checkpoint, model.saved().names()));
    return vector;
  }

  /** The running mean of the parameters in a checkpoint; empty if the run kept none. */
  public static Optional<Float32Vector> average(StoredCheckpoint checkpoint, ConfiguredModel model)
      throws IOException {
    if (!vectorNames(checkpoint).contains(AveragingOuter.AVERAGE)) {
      return Optional.empty();
    }
    Float32Vector vector = Float32Vector.allocate(model.layout().length());
    checkpoint.readVector(AveragingOuter.AVERAGE, model.layout(), vector);
    return Optional.of(vector);
  }

  /** Whether a checkpoint holds a whole simulation. */
  public static boolean simulated(StoredCheckpoint checkpoint) {
    return checkpoint.files().contains(SIMULATION);
  }

  /** The simulation in a checkpoint; its leases come from {@code lease}. */
  public SimulationState readSimulation(StoredCheckpoint checkpoint, Supplier<Lease> lease)
      throws IOException {
    if (!simulated(checkpoint)) {
      throw new IOException(
          checkpoint.folder()
              + " was written by a cluster, not by a simulation; resume it with `estafette train`");
    }
    int count = (Integer) Objects.requireNonNull(checkpoint.attributes().get("simulation_vectors"));
    @Nullable Object lengths = checkpoint.attributes().get(LENGTHS);
    List<FlatVector> vectors = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long length =
          lengths instanceof List<?> all ? ((Number) all.get(i)).longValue() : layout.length();
      Layout form = layoutOf(length);
      FlatVector vector = Float32Vector.allocate(form.length());
      checkpoint.readVector(SIMULATION_VECTOR + i, form, vector);
      vectors.add(prefix(vector, length));
    }
    ModelState held = composite(checkpoint, composite, model);
    SimulationState state =
        SimulationCodec.read(EarlierFields.complete(checkpoint.file(SIMULATION)), vectors, lease);
    return state.withServer(state.server().withModel(held));
  }

  private static List<?> vectorNames(StoredCheckpoint checkpoint) throws IOException {
    @Nullable Object names = checkpoint.attributes().get("vectors");
    if (names instanceof List<?> list) {
      return list;
    }
    throw new IOException(checkpoint.folder() + ": the manifest does not list the vectors");
  }
}
