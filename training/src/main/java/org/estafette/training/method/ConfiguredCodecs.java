package org.estafette.training.method;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.estafette.algorithm.codec.CodecProvider;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.codec.FeedbackUse;
import org.estafette.algorithm.codec.PushCodec;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.method.OptionValues;
import org.estafette.algorithm.scheduler.DirectPlan;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.direct.DirectRounds;
import org.estafette.algorithm.server.direct.DirectWorker;
import org.estafette.algorithm.server.encoding.EncodingServer;
import org.estafette.algorithm.server.encoding.EncodingWorker;
import org.estafette.algorithm.server.encoding.EncodingWorker.Room;
import org.estafette.device.CodecOps;
import org.estafette.device.Device;
import org.estafette.memory.Layout;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.section.ExchangeSection;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.wire.Payloads;
import org.jspecify.annotations.Nullable;

/** Creates the encoders and decoders of a run with a server; peers compress by themselves. */
public final class ConfiguredCodecs {
  private final RunConfig config;
  private final Layout layout;
  private final MethodChoice choice;
  private final CodecOps kernels;

  /** Null if whole parameters travel to every new worker. */
  private final @Nullable InitialParameters initial;

  private final boolean roomForLongRounds;

  /** {@code roomForLongRounds}: whether workers here have the memory to compress on a fast link. */
  public ConfiguredCodecs(
      RunConfig config,
      Layout layout,
      Device device,
      @Nullable InitialParameters initial,
      boolean roomForLongRounds) {
    this.roomForLongRounds = roomForLongRounds;
    this.config = config;
    this.layout = layout;
    this.initial = initial;
    this.choice = config.exchange().codec();
    this.kernels = config.exchange().onDevice() ? device.codecs() : CodecOps.host();
  }

  /** The codecs that this node can decode: the registered codecs, and the configured one. */
  private List<CodecProvider> readable() {
    List<CodecProvider> codecs = new ArrayList<>(MethodKind.CODEC.methods().all());
    if (MethodKind.CODEC.methods().find(choice.name()).isEmpty()) {
      codecs.add(MethodKind.CODEC.provider(choice)); // A user's class.
    }
    return codecs;
  }

  public Payloads payloads() {
    return new Payloads(layout, readable());
  }

  /**
   * A new encoder for one worker's pushes; empty if they are not encoded.
   *
   * @throws ConfigException if an option of the codec is out of range, or it does not support the
   *     error-feedback setting
   */
  public Optional<PushEncoder> pushes() {
    return config.withoutServer()
        ? Optional.empty()
        : MethodKind.CODEC.make(
            choice, provider -> PushEncoder.of(provider, pushRequest(provider)));
  }

  /**
   * What a worker holds for such an encoder.
   *
   * @throws ConfigException as {@link #pushes} does
   */
  public PushEncoder.Memory pushMemory(boolean slowLink) {
    return MethodKind.CODEC.make(
        choice, provider -> PushEncoder.memory(provider, pushRequest(provider), slowLink));
  }

  private CodecProvider.Request pushRequest(CodecProvider provider) {
    return request(provider).with(feedback(provider)).flushing(config.exchange().flushEvery());
  }

  /** A server that encodes its answers as its workers encode their pushes. */
  public Server encoding(Server plain) {
    return new EncodingServer(plain, this::answers, initial, parameters(), null);
  }

  /** The same for a server whose workers may exchange directly. */
  public Server direct(Server plain, long run) {
    boolean always = config.exchange().route() == ExchangeSection.Route.DIRECT;
    DirectPlan plan = always ? DirectPlan.alwaysDirect() : DirectPlan.fasterWay();
    DirectRounds rounds = new DirectRounds(run, layout, config.seed(), plain, plan);
    return new EncodingServer(plain, this::answers, initial, parameters(), rounds);
  }

  /** Lets a worker that encodes its pushes exchange them directly. Any other is left unchanged. */
  public ServerWorker direct(ServerWorker worker) {
    return worker instanceof EncodingWorker encoding
        ? new DirectWorker(encoding, encoding, layout, config.seed())
        : worker;
  }

  /** The parameters of the model, or of the one that a simulation stands for. */
  public long parameters() {
    return Math.max(layout.length(), config.simulation().parameters());
  }

  /** A worker that encodes its pushes, and reads such a server's answers. */
  public ServerWorker encoding(ServerWorker plain, PushEncoder encoder, double stepAhead) {
    // Only a script's trainer knows the parameters that the script has made.
    return encoding(plain, encoder, stepAhead, initial != null && initial.lasts() ? initial : null);
  }

  /** The same for a worker that can offer these initial parameters, or none. */
  public ServerWorker encoding(
      ServerWorker plain, PushEncoder encoder, double stepAhead, @Nullable InitialParameters own) {
    boolean mayOverlap =
        !config.synchronous() || config.exchange().overlap() != ExchangeSection.Overlap.OFF;
    return new EncodingWorker(
        plain,
        encoder,
        stepAhead,
        own,
        !mayOverlap ? Room.COMPRESSION : roomForLongRounds ? Room.LONG_ROUNDS : Room.OVERLAP);
  }

  /** Bytes of an encoded answer at most; 0 if only the answers on slow links are encoded. */
  public long answerBytes() {
    if (!alwaysEncodes()) {
      return 0;
    }
    return MethodKind.CODEC.make(
        choice, p -> p.createForAnswers(request(p)).map(PushCodec::maxBytes).orElse(0L));
  }

  /**
   * Whether an answer to another machine may be a difference from the initial adapters. No memory
   * is planned for a whole initial model, since that would refuse runs that fit without it.
   */
  public boolean computesInitialAdapters() {
    return initial != null
        && initial.lasts()
        && !config.model().init().isEmpty()
        && !choice.name().equals("none");
  }

  /** Whether every push is encoded, however fast the link is. */
  public boolean alwaysEncodes() {
    return !config.withoutServer()
        && !choice.name().equals("auto")
        && !choice.name().equals("none");
  }

  /** A new encoder for the answers to one worker whose pushes arrive in that encoding. */
  private Optional<PushEncoder> answers(Encoding encoding) {
    return readable().stream()
        .filter(p -> p.encoding().equals(encoding))
        .findFirst()
        .flatMap(p -> PushEncoder.ofAnswers(p, request(p)));
  }

  private CodecProvider.Request request(CodecProvider provider) {
    boolean configured = provider.methodInfo().name().equals(choice.name());
    OptionValues values =
        configured
            ? MethodKind.CODEC.values(choice, provider)
            : OptionValues.of(provider.methodInfo().options(), Map.of());
    return new CodecProvider.Request(layout, config.seed(), values).on(kernels);
  }

  private boolean feedback(CodecProvider provider) {
    FeedbackUse use = provider.feedback();
    ExchangeSection.ErrorFeedback wanted = config.exchange().feedback();
    if (wanted == ExchangeSection.ErrorFeedback.OFF && use == FeedbackUse.NEEDED) {
      throw invalidFeedback(
          "off", "without error feedback, the values that this codec drops are never applied");
    }
    if (wanted == ExchangeSection.ErrorFeedback.ON && use == FeedbackUse.OWN) {
      throw invalidFeedback("on", "this codec is lossless or keeps its own residual");
    }
    return use == FeedbackUse.NEEDED || wanted == ExchangeSection.ErrorFeedback.ON;
  }

  private ConfigException invalidFeedback(String given, String why) {
    return ConfigException.formatted(
        "estafette.exchange.error-feedback = %s with codec %s (expected auto): %s",
        given, choice.name(), why);
  }
}
