package org.estafette.actor.protocol;

import akka.actor.typed.ActorRef;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.estafette.actor.mailbox.UpdateEnvelope;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.model.Sampling;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.peer.AssignedRound;
import org.estafette.algorithm.train.TrainedRound;
import org.estafette.channel.Endpoint;
import org.estafette.memory.Lease;
import org.estafette.training.process.LoopAnswer;
import org.estafette.training.record.PlainText;
import org.estafette.training.reward.SampledGroup;
import org.jspecify.annotations.Nullable;

/** Messages to a worker's actor. */
public sealed interface WorkerMessage {
  /**
   * The server has registered the worker.
   *
   * @param slot its slot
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
   * @param slot its slot
   * @param incarnation counts the workers in that slot
   * @param runActor address for tensors to the run actor
   * @param stepsBefore local steps that each worker took in the resumed part of the run
   * @param first source of its initial parameters
   * @param longestStep the limit of a sound step; 0 for none
   */
  record PeerRegistered(
      int slot,
      int incarnation,
      Endpoint runActor,
      long stepsBefore,
      First first,
      double longestStep)
      implements WorkerMessage, ControlMessage {}

  /** See {@link org.estafette.algorithm.peer.CoordinatedPeer#assign}. */
  record Assign(int incarnation, List<AssignedRound> rounds, boolean reminder)
      implements WorkerMessage, ControlMessage {}

  /** See {@link org.estafette.algorithm.peer.CoordinatedPeer#leaveOut}. */
  record LeftOut(int incarnation) implements WorkerMessage, ControlMessage {}

  /** See {@link org.estafette.algorithm.peer.CoordinatedPeer#keepWaiting}. */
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
    /** A new run: they are generated from the seed. */
    SEED,
    /** A resumed run: the run actor sends the mean of the workers' saved parameters. */
    SENT,
    /** Other workers are already training: they are pulled from a neighbour. */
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

  /**
   * The workers with which one may exchange directly. Only those that have offered to do so get
   * this, so guests do not.
   *
   * @param endpoints by slot
   */
  record Members(Map<Integer, Endpoint> endpoints) implements WorkerMessage, ControlMessage {}

  /**
   * How to reach a worker.
   *
   * @param actor for control messages
   * @param endpoint address for tensors
   */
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
      implements WorkerMessage, ControlMessage {}

  /**
   * The run actor asks for the worker's parameters.
   *
   * @param id of the request; the answer has it as the version in its header
   * @param round after which the worker is to send them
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

  /** The mailbox refused an update. */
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

  /** The worker is no longer frozen. */
  record Unfreeze() implements WorkerMessage {}

  /** Starts the replacement of a killed worker. */
  record Restart() implements WorkerMessage {}

  /**
   * The run follows the loops of the worker's script. It precedes each answer to a registration.
   *
   * @param steps that the workers in that slot have taken before
   */
  record ScriptPlaced(int slot, int incarnation, long steps)
      implements WorkerMessage, ControlMessage {}

  /** The script begins a loop, and its training thread waits for the run's answer. */
  record LoopBegun() implements WorkerMessage {}

  /** The answer to {@link ServerMessage.LoopBegun}. */
  record LoopNoted(long question, LoopAnswer answer) implements WorkerMessage, ControlMessage {}

  /** See {@link ServerMessage.OutOfData}. */
  record OutOfData(long epochs, boolean stopsRun) implements WorkerMessage {}

  /** The work of a peer that is out of data is safe, so it has been taken out of the graph. */
  record Excused(int incarnation) implements WorkerMessage, ControlMessage {}

  /** The run has ended the script's loop, so the worker takes no part in rounds any more. */
  record Released() implements WorkerMessage {}

  /** The script has exited, after it was given the run's final model. */
  record ScriptEnded() implements WorkerMessage {}

  /** The script has begun another loop. */
  record MoreData() implements WorkerMessage {}

  /** The model that was sent under that number has reached the training thread. */
  record ModelReceived(long id) implements WorkerMessage {}

  /** The name of the run, before its answer to a registration. */
  record RunNamed(String name) implements WorkerMessage, ControlMessage {
    public RunNamed {
      name = PlainText.line(name, PlainText.NAME);
    }
  }

  /**
   * Asks for a {@link ServerMessage.LinkReport}.
   *
   * @param stamp to be sent back
   * @param whyUnused why the run goes on without this worker, and what would help; null if it does
   *     not
   * @param padding to be sent back too, so that the answer's delay shows the speed of the line
   * @param roundToEnd rounds up to this one end after their present step; 0 for none
   */
  record Ping(long stamp, @Nullable String whyUnused, @Nullable String padding, long roundToEnd)
      implements WorkerMessage, ControlMessage {}

  /**
   * Asks a script to evaluate the worker's own copy of the run's model, which spares a slow line.
   * The answer is a {@link ServerMessage.Evaluated}.
   */
  record EvaluateCopy(long id) implements WorkerMessage, ControlMessage {
    /** The failure in the answer of a worker that has none. */
    public static final String NO_COPY = "it has no copy of the model";
  }

  /** Another worker has registered with this one's key, and has its slot now. */
  record Replaced() implements WorkerMessage, ControlMessage {
    /** What the user of a replaced node can do. */
    public static final String REMEDY = "if both are to train, give each its own --key, or none";

    /** Why a guest cannot have that key. */
    public static String taken(String key) {
      return "another node of the run has the key " + key + "; " + REMEDY;
    }

    /** What to tell that user. */
    public static String explain(String key) {
      return "another node has joined with the same key and taken the place of "
          + key
          + "; "
          + REMEDY;
    }
  }

  /** The run has ended. */
  record RunOver(String reason) implements WorkerMessage, ControlMessage {}

  /** The reachable run actors; there is at most one. */
  record Servers(Set<ActorRef<ServerMessage>> reachable) implements WorkerMessage {}

  /** A message is waiting in the worker's {@code WorkerInbox}. */
  record Waiting() implements WorkerMessage {}

  /** An update has arrived. */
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
    /** So many tokens take at most a third of the largest control message. */
    int MAX_TOKENS = 16_384;

    /** Of the request. */
    long id();
  }

  /**
   * A validation begins. The answer has the checksum of the first held-out batch, and unless it
   * says that the model is loaded, the parameters follow.
   *
   * @param digest of the parameters, by which the node tells them from those of a late frame
   * @param untrained whether they are the initial ones, which the node can make
   * @param ownCopy whether the worker's own copy of the run's model will do, which spares a slow
   *     line
   */
  record PrepareScorer(long id, String digest, boolean untrained, boolean ownCopy)
      implements ForScorer {}

  /** Measures a batch of the node's copy of the held-out data. */
  record MeasureHeldOut(long id, int index) implements ForScorer {}

  /** Tokens that come before those of the next request, which has no room for them. */
  record MoreTokens(long id, List<Integer> tokens) implements ForScorer {}

  /**
   * Measures a batch of the coordinator's.
   *
   * @param tokens all inputs, and then all targets
   */
  record MeasureTokens(long id, List<Integer> tokens, int rows) implements ForScorer {}

  /** See {@link org.estafette.algorithm.model.TextGenerator}. */
  record ContinueText(
      long id, List<Integer> tokens, int maxTokens, Sampling sampling, List<Integer> stops)
      implements ForScorer {}

  /** The validation is over, so the scorer's model can be freed. */
  record UnloadScorer() implements WorkerMessage, ControlMessage {}

  /** The scorer has an answer for the run. */
  record ScorerAnswered(ServerMessage.Evaluated answer) implements WorkerMessage {}

  /** The training thread has answers for the run. */
  record GroupSampled(SampledGroup group) implements WorkerMessage {}

  /** The rewards for the group with that id in {@link ServerMessage.Sampled}; NaN for none. */
  record Graded(long id, List<Double> rewards) implements WorkerMessage, ControlMessage {}

  /** The training thread has failed. */
  record TrainingFailed(String what, Throwable cause) implements WorkerMessage {}

  /** A timer of the participant is due. */
  record TimerDue(String timer) implements WorkerMessage {}

  /** A push could not be passed to the channel. */
  record NotSent(String reason) implements WorkerMessage {}

  /** Leave the run on purpose. */
  record Stop() implements WorkerMessage {}
}
