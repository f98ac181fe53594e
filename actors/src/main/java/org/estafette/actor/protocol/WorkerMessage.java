package org.estafette.actor.protocol;

import akka.actor.typed.ActorRef;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.actor.mailbox.UpdateEnvelope;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.peer.AssignedRound;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.channel.Endpoint;
import org.estafette.memory.Lease;
import org.estafette.notice.Texts;
import org.estafette.training.process.LoopAnswer;
import org.estafette.training.record.PlainText;
import org.estafette.training.reward.SampledGroup;
import org.jspecify.annotations.Nullable;

/** Messages to a worker's actor. */
public sealed interface WorkerMessage {
  /**
   * The server has registered the worker.
   *
   * @param incarnation counts the workers in that slot
   * @param generation the server's fencing generation
   * @param server address for tensors to the server
   * @param codecs push encodings that the server can decode
   */
  record Registered(
      int slot, int incarnation, long generation, Endpoint server, List<String> codecs)
      implements WorkerMessage, ControlMessage {}

  /**
   * The run actor of a run without a server has registered the worker. {@link LiveWorkers} follows
   * with the other workers.
   *
   * @param incarnation counts the workers in that slot
   * @param runActor address for tensors to the run actor
   * @param stepsBefore local steps that each worker took in the resumed part of the run
   * @param first source of its initial parameters
   * @param longestStep the largest step that a healthy worker takes; 0 for no limit
   */
  record PeerRegistered(
      int slot,
      int incarnation,
      Endpoint runActor,
      long stepsBefore,
      First first,
      double longestStep)
      implements WorkerMessage, ControlMessage {}

  /** Assigns rounds to a worker without a server. */
  record Assign(int incarnation, List<AssignedRound> rounds, boolean reminder)
      implements WorkerMessage, ControlMessage {}

  /** Takes a worker without a server out of the graph. */
  record LeftOut(int incarnation) implements WorkerMessage, ControlMessage {}

  /** Tells workers without a server that a worker they wait for is still training. */
  record KeepWaiting() implements WorkerMessage, ControlMessage {}

  /** The answer to {@link ServerMessage.WantsToLeave}: the run has the worker's work. */
  record MayLeave() implements WorkerMessage, ControlMessage {}

  /** {@link org.estafette.algorithm.KeyMessage} from the server. */
  record Keys(
      long run,
      long sequence,
      long generation,
      long version,
      long round,
      String topic,
      Map<Integer, byte[]> values)
      implements WorkerMessage, ControlMessage {}

  /** Source of a worker's initial parameters. */
  enum First {
    /** In a new run, the parameters are generated from the seed. */
    SEED,
    /** The run actor sends the parameters, as when a run is resumed from the workers' mean. */
    SENT,
    /** Other workers are already training, so the parameters are pulled from a neighbour. */
    NEIGHBOUR
  }

  /**
   * The live workers.
   *
   * @param generation increases with each change; the same generation always means the same workers
   * @param live all of them, including the receiver
   */
  record LiveWorkers(long generation, List<Address> live) implements WorkerMessage, ControlMessage {
    /** This many addresses, compressed, fit comfortably into one transport frame. */
    public static final int MAX_WORKERS = 4_000;
  }

  /** The endpoints, by slot, of the members of the direct exchange. Only members get this. */
  record Members(Map<Integer, Endpoint> endpoints) implements WorkerMessage, ControlMessage {}

  /** How to reach a worker: by its actor for control messages, and its endpoint for tensors. */
  record Address(int slot, int incarnation, ActorRef<WorkerMessage> actor, Endpoint endpoint) {}

  /**
   * The run actor changes the pace of a worker without a server from its next round on; see {@link
   * org.estafette.algorithm.peer.RoundPace}.
   *
   * @param reached local steps of the whole run so far
   */
  record SetPace(int steps, double length, double stride, long reached, double share)
      implements WorkerMessage, ControlMessage {}

  /** {@link org.estafette.algorithm.Pull} from another worker. */
  record NeighbourPull(
      long run,
      int slot,
      int incarnation,
      long sequence,
      long generation,
      long version,
      long round,
      double secondsPerStep)
      implements WorkerMessage, ControlMessage {
    public Header header() {
      return new Header(
          run, PeerId.worker(slot), incarnation, sequence, generation, version, round);
    }
  }

  /**
   * The run actor asks for the worker's parameters.
   *
   * @param id identifies the request; the answer has it as the version in its header
   * @param round the round after which the worker is to send its parameters
   */
  record ParametersWanted(long id, long round) implements WorkerMessage, ControlMessage {}

  /** The worker's parameters could not be passed to the channel. */
  record ParametersNotSent(ParametersWanted wanted, String reason) implements WorkerMessage {}

  /** The worker was removed as lost but is still running: it must register again. */
  record RegisterAgain() implements WorkerMessage, ControlMessage {}

  /** An update has arrived for a worker whose mailbox has a policy. */
  record Deliver(Update update) implements WorkerMessage, UpdateEnvelope {
    @Override
    public Object with(Update other) {
      return new Deliver(other);
    }

    @Override
    public Object refused(Header header, Refusal reason) {
      return new MailboxRefused(header, reason);
    }

    @Override
    public Object failed(RuntimeException cause) {
      return new TrainingFailed(String.valueOf(cause.getMessage()), cause);
    }
  }

  record MailboxRefused(Header header, Refusal reason) implements WorkerMessage {}

  /**
   * The run is paused: take no further local step until {@link Resume}, but keep all state.
   *
   * @param pause number of the pause
   */
  record Pause(long pause) implements WorkerMessage, ControlMessage {}

  /**
   * The run continues.
   *
   * @param pause number of the pause that has ended; all earlier ones end with it
   */
  record Resume(long pause) implements WorkerMessage, ControlMessage {}

  /** The training thread has stopped between two steps. */
  record Paused(long pause) implements WorkerMessage {}

  /**
   * Injects a fault into this worker, or into everything that its node sends.
   *
   * @param id number of the fault in the run
   * @param left remaining seconds
   * @param seed of the fault plan
   * @param fault in the format of {@link org.estafette.training.config.faultplan.FaultFormat}
   */
  record InjectFault(long id, double left, long seed, String fault)
      implements WorkerMessage, ControlMessage {}

  /**
   * A fault kills the worker.
   *
   * @param downtime seconds until its replacement starts; infinite for none
   */
  record Kill(long id, double downtime) implements WorkerMessage, ControlMessage {}

  /** A fault has ended: report how often it took effect. */
  record FaultOver(long id) implements WorkerMessage {}

  record Unfreeze() implements WorkerMessage {}

  /** Starts the replacement of a killed worker. */
  record Restart() implements WorkerMessage {}

  /**
   * Tells a script's worker its slot, before each answer to its registration.
   *
   * @param steps the steps that earlier workers in that slot have taken
   */
  record ScriptPlaced(int slot, int incarnation, long steps)
      implements WorkerMessage, ControlMessage {}

  /** The script begins a loop, and its training thread waits for the run's answer. */
  record LoopBegun() implements WorkerMessage {}

  /** The answer to {@link ServerMessage.LoopBegun}. */
  record LoopNoted(long question, LoopAnswer answer) implements WorkerMessage, ControlMessage {}

  /** The training thread's script is out of data; see {@link ServerMessage.OutOfData}. */
  record OutOfData(long epochs, boolean stopsRun) implements WorkerMessage {}

  /** A worker without a server that is out of data has left the graph, since its work is safe. */
  record Excused(int incarnation) implements WorkerMessage, ControlMessage {}

  /** The run has ended the script's loop, so the worker takes no part in rounds any more. */
  record Released() implements WorkerMessage {}

  /** The script has exited, after it was given the run's final model. */
  record ScriptEnded() implements WorkerMessage {}

  /** The script has begun another loop. */
  record MoreData() implements WorkerMessage {}

  /** The model that was sent under that id has reached the training thread. */
  record ModelReceived(long id) implements WorkerMessage {}

  /** Tells the worker the run's name, before the answer to its registration. */
  record RunNamed(String name) implements WorkerMessage, ControlMessage {
    public RunNamed {
      name = PlainText.line(name, PlainText.NAME);
    }
  }

  /**
   * Asks for a {@link ServerMessage.LinkReport}.
   *
   * @param stamp is sent back, to measure the round trip
   * @param whyUnused why the run goes on without this worker, and what would help; null if it does
   *     not
   * @param padding is sent back too, so that the answer's delay shows the link's bandwidth
   * @param roundToEnd rounds up to this number end after their current step; 0 for none
   */
  record Ping(long stamp, @Nullable String whyUnused, @Nullable String padding, long roundToEnd)
      implements WorkerMessage, ControlMessage {}

  /**
   * Asks a script to evaluate the worker's own copy of the run's model, so that no model has to
   * cross a slow link. The answer is a {@link ServerMessage.Evaluated}.
   */
  record EvaluateCopy(long id) implements WorkerMessage, ControlMessage {
    public static final String NO_COPY = "it has no copy of the model";
  }

  /** Another worker has registered with this one's key, and has its slot now. */
  record Replaced() implements WorkerMessage, ControlMessage {
    public static final String REMEDY = "if both are to train, give each its own --key, or none";

    /** The message for a guest whose key is in use. */
    public static String taken(String key) {
      return "another node of the run has the key " + key + "; " + REMEDY;
    }

    public static String explain(String key) {
      return Texts.format(
          "another node has joined with the same key and taken the place of %s; %s", key, REMEDY);
    }
  }

  record RunOver(String reason) implements WorkerMessage, ControlMessage {}

  /** The reachable run actors; there is at most one. */
  record Servers(Set<ActorRef<ServerMessage>> reachable) implements WorkerMessage {}

  /** A message is waiting in the worker's {@code WorkerInbox}. */
  record Waiting() implements WorkerMessage {}

  record Arrived(Update update) implements WorkerMessage {}

  /** The training thread has loaded the model and the data. */
  record Ready() implements WorkerMessage {}

  /**
   * The assigned steps are done.
   *
   * @param registration the worker's registration in which they were assigned
   * @param overlaps whether the next round has begun
   */
  record RoundDone(
      int registration,
      long round,
      TrainedRound result,
      double seconds,
      Lease delta,
      boolean overlaps)
      implements WorkerMessage {}

  /** A round that takes long has taken further steps; {@code soFar} covers all of them. */
  record Stepped(int registration, long round, TrainedRound soFar) implements WorkerMessage {}

  /** An overlapped round was abandoned; {@code result} covers the steps that were taken. */
  record RoundDropped(int registration, long round, TrainedRound result, String why)
      implements WorkerMessage {}

  /**
   * The trainer has evaluated a model.
   *
   * @param id of the request
   * @param score null if it has no validation data, or failed
   * @param failure why it failed; empty if it did not
   */
  record Evaluated(long id, @Nullable Score score, String failure) implements WorkerMessage {}

  /**
   * A request of a coordinator that cannot compute the model, to a worker that {@link
   * NodeFacts#validates}. It is answered with {@link ServerMessage.Evaluated}.
   */
  sealed interface ForScorer extends WorkerMessage, ControlMessage {
    /** This many tokens take at most a third of the largest control message. */
    int MAX_TOKENS = 16_384;

    long id();
  }

  /**
   * Begins a validation. The answer has the checksum of the first held-out batch. Unless it says
   * that the model is loaded, the coordinator then sends the parameters.
   *
   * @param digest identifies the parameters, so that the node can ignore a late earlier transfer
   * @param untrained whether they are the initial parameters, which the node can compute
   * @param ownCopy whether the worker's own copy of the model will do, which saves a transfer
   */
  record PrepareScorer(long id, String digest, boolean untrained, boolean ownCopy)
      implements ForScorer {}

  /** Measures a batch of the node's copy of the held-out data. */
  record MeasureHeldOut(long id, int index) implements ForScorer {}

  /** Carries leading tokens of the next request, which is too long for one message. */
  record MoreTokens(long id, List<Integer> tokens) implements ForScorer {}

  /**
   * Measures a batch that the coordinator sends.
   *
   * @param tokens all inputs, and then all targets
   */
  record MeasureTokens(long id, List<Integer> tokens, int rows) implements ForScorer {}

  /** Asks the scorer to continue a prompt. */
  record ContinueText(
      long id, List<Integer> tokens, int maxTokens, Sampling sampling, List<Integer> stops)
      implements ForScorer {}

  /** The validation is over, so the scorer's model can be freed. */
  record UnloadScorer() implements WorkerMessage, ControlMessage {}

  record ScorerAnswered(ServerMessage.Evaluated answer) implements WorkerMessage {}

  /** The training thread has sampled answers to a problem, for the coordinator to judge. */
  record GroupSampled(SampledGroup group) implements WorkerMessage {}

  /** The rewards for the group with that id in {@link ServerMessage.Sampled}; NaN for none. */
  record Graded(long id, List<Double> rewards) implements WorkerMessage, ControlMessage {}

  record TrainingFailed(String what, Throwable cause) implements WorkerMessage {}

  /** A timer of the participant is due. */
  record TimerDue(String timer) implements WorkerMessage {}

  /** A push could not be passed to the channel. */
  record NotSent(String reason) implements WorkerMessage {}

  /** Asks the worker to leave the run in an orderly way. */
  record Stop() implements WorkerMessage {}
}
