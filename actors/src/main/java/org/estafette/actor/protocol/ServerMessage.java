package org.estafette.actor.protocol;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.internal.receptionist.DefaultServiceKey;
import akka.actor.typed.receptionist.ServiceKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.estafette.actor.mailbox.UpdateEnvelope;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.Update;
import org.estafette.algorithm.model.Score;
import org.estafette.algorithm.peer.RoundReceipt;
import org.estafette.channel.Endpoint;
import org.estafette.device.DeviceUse;
import org.estafette.fault.FaultEvent;
import org.estafette.training.monitor.Line;
import org.estafette.training.monitor.RunControl;
import org.estafette.training.monitor.Validation;
import org.estafette.training.process.ScriptLoop;
import org.estafette.training.record.PlainText;
import org.estafette.training.reward.SampledGroup;
import org.jspecify.annotations.Nullable;

/** Messages to the run's actor. */
public sealed interface ServerMessage {
  /**
   * The key under which workers find the run's actor. Nodes of every protocol look for it, so its
   * names are fixed, whereas {@link ServiceKey#create} would use this class's current name.
   */
  ServiceKey<ServerMessage> KEY =
      new DefaultServiceKey<>("estafette-server", "org.estafette.actor.node.ServerMessage");

  /** A node of any protocol asks for the description of the run. */
  record DescribeRun(ActorRef<RunDescription> replyTo) implements ServerMessage, ControlMessage {}

  /** A message of the direct exchange has arrived. It bypasses the mailbox's policy. */
  record DirectArrived(DirectShare update) implements ServerMessage {}

  /**
   * A worker registers.
   *
   * @param key identifies the worker across restarts: a replacement registers with its
   *     predecessor's key and gets its slot
   * @param endpoint address for tensors to the worker
   * @param wantsModel whether its script wants the run's model after its loop
   * @param role read only by an extension's model source; null for none
   */
  record Register(
      String key,
      ActorRef<WorkerMessage> worker,
      Endpoint endpoint,
      boolean wantsModel,
      NodeFacts facts,
      @Nullable String role)
      implements ServerMessage, ControlMessage {}

  /**
   * A node gives up before any of its workers has registered, for example for lack of memory. Nodes
   * of every protocol send and read this.
   *
   * @param key of the node, or of the worker that failed; empty if unknown
   * @param host the machine's name
   * @param forGood whether a worker's process has failed and will not be restarted
   */
  record NodeFailed(String key, String host, String reason, boolean forGood)
      implements ServerMessage, ControlMessage {

    public NodeFailed {
      key = PlainText.line(key, PlainText.NAME);
      host = PlainText.line(host, PlainText.NAME);
      reason = PlainText.line(reason, PlainText.REASON);
    }
  }

  /**
   * UDP packets of the usual size do not get from one member to another.
   *
   * @param from the {@code host:port} of the sender's channel
   * @param packets the size in bytes of packets that do arrive; 0 if none do
   */
  record BadPath(String from, String to, int packets) implements ServerMessage, ControlMessage {
    public BadPath {
      from = PlainText.line(from, PlainText.NAME);
      to = PlainText.line(to, PlainText.NAME);
    }
  }

  /**
   * What a worker has sent and received since it registered.
   *
   * @param ping the stamp of the {@link WorkerMessage.Ping} that this answers; null for none
   * @param codec that of the last tensor sent; null before the first
   * @param padding the ping's padding, sent back; null for none
   * @param end the delay that the worker's machine adds to an exchange; null from a subserver
   */
  record LinkReport(
      int slot,
      int incarnation,
      @Nullable Long ping,
      long sentBytes,
      long receivedBytes,
      @Nullable String codec,
      @Nullable String padding,
      Line.@Nullable End end)
      implements ServerMessage, ControlMessage {
    /** This limit of a petabyte keeps sums over many workers from overflowing. */
    private static final long MAX_BYTES = 1L << 50;

    public LinkReport {
      sentBytes = Math.clamp(sentBytes, 0, MAX_BYTES);
      receivedBytes = Math.clamp(receivedBytes, 0, MAX_BYTES);
      codec = codec == null ? null : PlainText.line(codec, PlainText.NAME);
      end =
          end == null
                  || (end.computing() >= 0 && Double.isFinite(end.computing()) && end.window() >= 0)
              ? end
              : Line.End.FREE;
    }
  }

  /** The run need not wait for further paired machines. */
  record MachinesJoined() implements ServerMessage {}

  record PingDue() implements ServerMessage {}

  /** Messages about the beginnings and ends of the loops in users' scripts. */
  sealed interface OfScripts extends ServerMessage {}

  /**
   * A worker's script has ended its loop after that many epochs, and waits for the model.
   *
   * @param stopsRun whether it asks to end the whole run; a guest leaves instead
   */
  record OutOfData(int slot, int incarnation, long epochs, boolean stopsRun)
      implements OfScripts, ControlMessage {}

  /**
   * A worker's script begins a loop. Repeated until {@link WorkerMessage.LoopNoted} has come.
   *
   * @param question numbers the worker's messages of this kind
   */
  record LoopBegun(int slot, int incarnation, long question, ScriptLoop loop)
      implements OfScripts, ControlMessage {}

  /** A worker has received the model for its script that was sent under that id. */
  record ModelReceived(long id, int slot) implements OfScripts, ControlMessage {}

  /** The model for a worker's script could not be sent. */
  record HandoverFailed(long id, int slot, String reason) implements OfScripts {}

  /** The time in which workers had to confirm the model for their scripts is over. */
  record HandoverOverdue(long id) implements OfScripts {}

  /** Scripts that are out of data have waited long enough for workers that have not joined. */
  record WorkersOverdue() implements OfScripts {}

  /** The time for the code after the scripts' loops is over. */
  record ScriptsOverdue() implements OfScripts {}

  /**
   * {@link Pull} as a control message.
   *
   * @param diverged the round in which training gave NaN or infinity; 0 for none
   * @param offer null from a worker without a codec
   */
  record PullRequest(
      long run,
      int slot,
      int incarnation,
      long sequence,
      long generation,
      long version,
      double secondsPerStep,
      long diverged,
      Pull.@Nullable Offer offer)
      implements ServerMessage, ControlMessage {
    public Header header() {
      return new Header(
          run, PeerId.worker(slot), incarnation, sequence, generation, version, diverged);
    }
  }

  /** {@link org.estafette.algorithm.KeyMessage} from a worker. */
  record Keys(
      long run,
      int slot,
      int incarnation,
      long sequence,
      long generation,
      long version,
      long round,
      String topic,
      Map<Integer, byte[]> values)
      implements ServerMessage, ControlMessage {
    public Header header() {
      return new Header(
          run, PeerId.worker(slot), incarnation, sequence, generation, version, round);
    }
  }

  /** What becomes of a worker's process that has failed. */
  enum ProcessEnd {
    REPLACED,
    GIVEN_UP,
    REFUSED
  }

  /**
   * A worker leaves.
   *
   * @param failure why it cannot continue; null if it leaves on purpose
   * @param process what became of its process, or null if that has not failed
   */
  record Deregister(
      int slot, int incarnation, @Nullable String failure, @Nullable ProcessEnd process)
      implements ServerMessage, ControlMessage {
    public Deregister(int slot, int incarnation, @Nullable String failure) {
      this(slot, incarnation, failure, null);
    }

    public Deregister {
      failure = failure == null ? null : PlainText.line(failure, PlainText.REASON);
    }
  }

  /**
   * A worker has paused and takes no local step. Repeated until it is resumed, so that a worker
   * that missed the resume message is noticed.
   *
   * @param pause number of the pause
   */
  record WorkerPaused(int slot, int incarnation, long pause)
      implements ServerMessage, ControlMessage {}

  /**
   * A worker without a server reports a round; see {@link org.estafette.algorithm.Decision.Mixed}.
   *
   * @param superseded messages that its mailbox has replaced by newer ones since its last report
   */
  record Mixed(
      int slot,
      int incarnation,
      long round,
      int steps,
      long tokens,
      double seconds,
      double meanLoss,
      int shard,
      int fresh,
      int held,
      double mass,
      double spread,
      long superseded,
      RoundReceipt receipt)
      implements ServerMessage, ControlMessage {}

  /** A worker without a server asks to leave once its work is safe. */
  record WantsToLeave(int slot, int incarnation, boolean idle)
      implements ServerMessage, ControlMessage {}

  /** A worker without a server is still in a long round, so its neighbours should keep waiting. */
  record StillTraining(int slot, int incarnation) implements ServerMessage, ControlMessage {}

  /** A worker without a server that was left out reports a trial step. */
  record Tried(int slot, int incarnation, double secondsPerStep, boolean sound)
      implements ServerMessage, ControlMessage {}

  /** A worker without a server refused a neighbour's message. */
  record NeighbourRefused(
      int slot,
      int incarnation,
      int sender,
      int senderIncarnation,
      long sequence,
      long generation,
      long version,
      long round,
      Refusal reason,
      String detail)
      implements ServerMessage, ControlMessage {
    public NeighbourRefused {
      detail = PlainText.line(detail, PlainText.REASON);
    }

    /** The header of the refused message. */
    public Header header(long run) {
      return new Header(
          run, new PeerId(sender), senderIncarnation, sequence, generation, version, round);
    }
  }

  /** A worker without a server has new neighbours. */
  record Rewired(int slot, int incarnation, long generation, List<Integer> neighbours)
      implements ServerMessage, ControlMessage {}

  /**
   * Statistics of a worker's latest round and of its process, for display only.
   *
   * @param learningRate of its last step; NaN if unknown
   * @param gradientNorm of the last step; NaN if unknown
   * @param memoryBytes main memory that the process uses; -1 if unknown
   * @param processors processor seconds per second of the process; NaN if unknown
   * @param gpus on which the process trains
   * @param open the round that is not pushed yet; null if there is none
   * @param figures of the round, by name
   */
  record Telemetry(
      int slot,
      int incarnation,
      double learningRate,
      double gradientNorm,
      long memoryBytes,
      double processors,
      List<DeviceUse> gpus,
      @Nullable OpenRound open,
      Map<String, Double> figures)
      implements ServerMessage, ControlMessage {}

  /**
   * What a worker has done so far in a round.
   *
   * @param meanLoss NaN if unknown
   * @param counted tokens over which that mean is taken; 0 if unknown
   */
  record OpenRound(long round, int steps, long tokens, double meanLoss, long counted) {}

  /** A worker was asked for its parameters, but has none yet. */
  record NoParameters(int slot, int incarnation, long id)
      implements ServerMessage, ControlMessage {}

  /**
   * A fault has ended at a worker's node.
   *
   * @param id number of the fault
   * @param met how many times it took effect there
   */
  record FaultReport(int slot, int incarnation, long id, long met)
      implements ServerMessage, ControlMessage {}

  /**
   * A worker's process has evaluated the model that it was sent, or its scorer answers a request.
   *
   * @param id of the request
   * @param measured false if the process has no validation data
   * @param accuracy NaN if the model does not classify
   * @param failure why it failed; empty if it did not
   * @param scored what a scorer has to add; null from a process
   */
  record Evaluated(
      int slot,
      int incarnation,
      long id,
      boolean measured,
      double loss,
      double accuracy,
      String failure,
      @Nullable Scored scored)
      implements ServerMessage, ControlMessage {

    public static Evaluated of(
        int slot,
        int incarnation,
        long id,
        @Nullable Score score,
        String failure,
        @Nullable Scored scored) {
      double loss = score == null ? Double.NaN : score.loss();
      double accuracy = score == null ? Double.NaN : score.accuracy();
      return new Evaluated(slot, incarnation, id, score != null, loss, accuracy, failure, scored);
    }

    public static Evaluated failed(int slot, int incarnation, long id, String why) {
      return of(slot, incarnation, id, null, why, null);
    }
  }

  /**
   * The rest of an answer to {@link WorkerMessage.ForScorer}.
   *
   * @param loaded whether the scorer has the model
   * @param checksum that of the held-out batch in question; null if the node lacks the run's data
   * @param terms the number of terms over which the loss is the mean
   * @param text the generated tokens; null if none were asked for
   */
  record Scored(
      boolean loaded, @Nullable Integer checksum, long terms, @Nullable List<Integer> text) {}

  /** A worker's answers to a problem, for the coordinator to judge. */
  record Sampled(int slot, int incarnation, SampledGroup group)
      implements ServerMessage, ControlMessage {
    public Sampled {
      Objects.requireNonNull(group);
    }
  }

  /** Runs a call on the actor's thread, for validation or grading threads. Within this JVM only. */
  record ScorerCall(Runnable call) implements ServerMessage {}

  /** A worker has discarded the steps of an overlapped round. */
  record Wasted(int slot, int incarnation, long round, int steps, long tokens, String reason)
      implements ServerMessage, ControlMessage {
    public Wasted {
      reason = PlainText.line(reason, PlainText.REASON);
    }
  }

  /** A fault has begun, taken effect or ended, and is to be recorded. Within this JVM only. */
  record FaultOccurred(FaultEvent event) implements ServerMessage {}

  /** A fault crashes the server's process. Within this JVM only. */
  record CrashServer() implements ServerMessage {}

  /** A fault freezes the server for some seconds. Within this JVM only. */
  record FreezeServer(double seconds) implements ServerMessage {}

  /** The process of the worker with this key has exited with that status. */
  record Died(String key, int status) implements ServerMessage, ControlMessage {}

  /** A node has been unreachable for longer than the timeout. */
  record NodeOverdue(Address node) implements ServerMessage {}

  record Deliver(Update update) implements ServerMessage, UpdateEnvelope {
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
      return new MailboxFailed(cause);
    }
  }

  /** The mailbox's policy has failed, and no further updates will be delivered. */
  record MailboxFailed(RuntimeException cause) implements ServerMessage {}

  record MailboxRefused(Header header, Refusal reason) implements ServerMessage {}

  /** A timer of the participant is due. */
  record TimerDue(String timer) implements ServerMessage {}

  /** A worker's actor has stopped, or its node was removed. */
  record Gone(PeerId worker, int incarnation) implements ServerMessage {}

  /**
   * A validation has a result, or has failed.
   *
   * @param version of the model; 0 for the one that a fine-tune began with
   * @param result null if it failed, or if nobody has validation data
   * @param failure why it failed; empty if it did not
   * @param over whether the validation has ended; otherwise another result follows
   */
  record Validated(long version, @Nullable Validation result, String failure, boolean over)
      implements ServerMessage {}

  /**
   * A checkpoint has been written or has failed.
   *
   * @param path its folder; null if it failed
   * @param version of the model
   * @param failure why it failed; empty if it did not
   */
  record CheckpointDone(@Nullable Path path, long version, String failure)
      implements ServerMessage {}

  record CheckpointDue() implements ServerMessage {}

  /** A message that an extension declares, for its own model source. No guest can send one. */
  non-sealed interface OfExtension extends ServerMessage {}

  /** Ends the run: writes a checkpoint, then notifies the workers. */
  record StopRun(RunEnd end) implements ServerMessage {}

  /** Interrupts the run once the workers have handed in their rounds. */
  record StopAfterRounds() implements ServerMessage {}

  /** A command of {@link RunControl}, answered through its future. Within this JVM only. */
  sealed interface Command extends ServerMessage {
    String by();

    CompletableFuture<RunControl.Reply> reply();
  }

  record Pause(String by, CompletableFuture<RunControl.Reply> reply) implements Command {}

  record Resume(String by, CompletableFuture<RunControl.Reply> reply) implements Command {}

  record CheckpointNow(String by, CompletableFuture<RunControl.Reply> reply) implements Command {}

  record StopNow(String by, CompletableFuture<RunControl.Reply> reply) implements Command {}

  record ReleaseWorker(String worker, String by, CompletableFuture<RunControl.Reply> reply)
      implements Command {}

  record Change(Map<String, String> keys, String by, CompletableFuture<RunControl.Reply> reply)
      implements Command {}

  /** The timeout for all workers to pause has expired. */
  record PauseOverdue(long pause) implements ServerMessage {}

  /** A node's membership or reachability in the cluster has changed. */
  record Member(akka.cluster.Member member, MemberEvent event) implements ServerMessage {
    public Address node() {
      return member.address();
    }
  }

  enum MemberEvent {
    UP,
    LEAVING,
    /** The member's heartbeats are missing. */
    UNREACHABLE,
    REACHABLE,
    REMOVED,
    OTHER
  }
}
