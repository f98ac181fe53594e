package org.estafette.algorithm.path.modules;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.server.ForwardingWorker;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.WorkerState;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;

/**
 * Drops a codec's unsent error when its worker gets another path, because that error belongs to
 * other modules. It goes inside the {@code EncodingWorker}, which must first learn from the same
 * answer what became of the last push.
 */
public final class PathWorker extends ForwardingWorker {
  private static final String PATH = "path-";

  private final PushEncoder encoder;

  /** The path that the unsent error belongs to; −1 if that is not known. */
  private int path = -1;

  public PathWorker(ServerWorker worker, PushEncoder encoder) {
    super(worker);
    this.encoder = encoder;
  }

  @Override
  public void on(Event event, Effects effects) {
    if (event instanceof Event.Received e && e.message() instanceof GlobalModel model) {
      Assignment next = model.assignment();
      if (next != null && next.order().shard() != path) {
        path = next.order().shard();
        encoder.forget();
      }
    }
    super.on(event, effects);
  }

  /** The path is saved in the name of one of the codec's vectors. */
  @Override
  public WorkerState state() {
    SequencedMap<String, FlatVector> codec = new LinkedHashMap<>();
    if (path >= 0) {
      codec.put(PATH + path, Float32Vector.allocate(1));
    }
    return super.state().with(codec);
  }

  @Override
  public void restore(WorkerState state) {
    super.restore(state);
    for (String name : state.codec().keySet()) {
      if (name.startsWith(PATH)) {
        path = Integer.parseInt(name.substring(PATH.length()));
      }
    }
  }
}
