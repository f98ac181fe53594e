package org.estafette.actor.run;

import java.util.List;
import org.estafette.actor.config.ConfigException;
import org.estafette.actor.config.PrivacySection;
import org.estafette.actor.config.RunConfig;
import org.estafette.actor.config.UserClasses;
import org.estafette.algorithm.codec.PersistentMemory;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.path.PathWorker;
import org.estafette.algorithm.peer.Peer;
import org.estafette.algorithm.privacy.MaskingWorker;
import org.estafette.algorithm.random.KeyedNoise;
import org.estafette.algorithm.server.EncodingWorker;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.PersonalWorker;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/** Makes the participants of a run's workers, with or without a server, and their encoders. */
public final class ConfiguredWorkers {
  private final RunConfig config;
  private final Layout layout;
  private final ConfiguredCodecs codecs;

  ConfiguredWorkers(RunConfig config, Layout layout, ConfiguredCodecs codecs) {
    this.config = config;
    this.layout = layout;
    this.codecs = codecs;
  }

  /**
   * A new encoder of the configured codec for one worker's pushes; null if they are not encoded.
   *
   * @throws ConfigException if an option of the codec is out of range
   */
  public @Nullable PushEncoder newEncoder() {
    return newEncoder(PersistentMemory.NONE);
  }

  /**
   * Like {@link #newEncoder()}, for a worker whose process may die.
   *
   * @param memory for the error-feedback residual
   */
  public @Nullable PushEncoder newEncoder(PersistentMemory memory) {
    return codecs.pushes(memory).orElse(null);
  }

  /**
   * A worker of run {@code run}.
   *
   * @param timeout seconds without an answer after which it asks again
   * @param secondsPerStep expected duration of a local step; NaN if unknown
   * @param encoder of this worker alone; null if its pushes are not encoded
   */
  public ServerWorker newWorker(
      long run, double timeout, double secondsPerStep, @Nullable PushEncoder encoder) {
    return newWorker(run, timeout, secondsPerStep, encoder, ConfiguredPrivacy.randomKey());
  }

  /**
   * A worker whose masks are derived from a given secret, for reproducible simulations.
   *
   * @param secret of {@link KeyedNoise#KEY_BYTES} bytes
   */
  public ServerWorker newWorker(
      long run,
      double timeout,
      double secondsPerStep,
      @Nullable PushEncoder encoder,
      byte[] secret) {
    ServerWorker plain = plainWorker(run, timeout, secondsPerStep);
    PrivacySection privacy = config.privacy();
    ServerWorker worker =
        encoder != null
            ? new EncodingWorker(
                config.paths().enabled() ? new PathWorker(plain, encoder) : plain,
                encoder,
                config.exchange().stepAhead())
            : privacy.masked()
                ? new MaskingWorker(
                    plain,
                    secret,
                    privacy.range(),
                    privacy.differentiallyPrivate() ? privacy.clip() : Double.POSITIVE_INFINITY)
                : plain;
    List<TensorSpec> own = ConfiguredPrivacy.personal(config, layout);
    return own.isEmpty() ? worker : new PersonalWorker(worker, own);
  }

  private ServerWorker plainWorker(long run, double timeout, double secondsPerStep) {
    if (config.ownStrategy().named()) {
      Strategy.WorkerParts parts =
          new Strategy.WorkerParts(
              run,
              timeout,
              secondsPerStep,
              layout.length(),
              ConfiguredMethods.displacement(config),
              config.ownStrategy().options());
      Strategy own = ConfiguredMethods.strategy(config);
      return UserClasses.call(
          "strategy", config.ownStrategy().className(), () -> own.worker(parts));
    }
    // In a synchronous round the answer comes after the slowest worker's push, however long that
    // takes.
    return new LocalSgdWorker(
        run, config.synchronous() ? Double.POSITIVE_INFINITY : timeout, secondsPerStep);
  }

  /**
   * A worker of a run without a server.
   *
   * @param first its initial parameters, which it owns from now on
   * @param joins whether the others are training already, so that it copies the parameters of one
   *     of them
   */
  public Peer newPeer(long run, Float32Vector first, boolean joins) {
    return ConfiguredPeers.worker(config, run, layout, first, joins);
  }
}
