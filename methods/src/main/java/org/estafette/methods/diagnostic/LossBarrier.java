package org.estafette.methods.diagnostic;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.algorithm.diagnostic.Diagnostic;
import org.estafette.algorithm.method.MethodInfo;
import org.estafette.algorithm.model.Model;
import org.estafette.memory.Float32Vector;
import org.estafette.notice.Require;

/**
 * The barrier of the loss on the path by which Shevchenko and Mondelli (arXiv 1912.10095) join two
 * solutions of a network with one hidden layer. Each of its seven pieces either moves only units
 * without outgoing weights, and leaves the loss as it is, or moves only the last layer, in which
 * the loss is convex. So the loss never exceeds that of a solution with all or half of its units.
 *
 * <p>The paper finds wide networks connected if the last layer is a mean and the learning rate
 * grows with the width. {@code estafette reproduce models} trains such networks; an ordinary run
 * need not behave so.
 */
@AutoService(Diagnostic.class)
public final class LossBarrier implements Diagnostic {
  @Override
  public MethodInfo methodInfo() {
    return MethodInfo.of(
        "path-barrier", "The rise of the loss on the dropout path between two runs.");
  }

  @Override
  public boolean comparesRuns() {
    return true;
  }

  @Override
  public void check(Model model) {
    int hidden = HiddenUnits.of(model).layers() - 1;
    Require.argument(
        hidden <= 1,
        "%s hidden layers (expected one: the path moves outgoing weights, and the loss is convex"
            + " only in those of the last layer); line-barrier takes any model",
        hidden);
  }

  @Override
  public Finding measure(Subject subject) {
    HiddenUnits units = new HiddenUnits(HiddenUnits.of(subject.model()), 0);
    Float32Vector from = subject.solutions().getFirst();
    Float32Vector to = subject.solutions().getLast();
    int half = units.half();

    Float32Vector dropped = HiddenUnits.copy(from);
    units.keepHalf(from, dropped, 0);
    // The idle units become a copy of the other solution's first half, and take over.
    Float32Vector copied = HiddenUnits.copy(dropped);
    units.copyIncoming(to, 0, copied, half, half);
    Float32Vector handedOver = HiddenUnits.copy(to);
    units.copyIncoming(copied, 0, handedOver, 0, units.count());
    units.keepHalf(to, handedOver, half);
    // Now the first half is idle, gets the same weights, and takes the work back.
    Float32Vector twice = HiddenUnits.copy(handedOver);
    units.copyIncoming(to, 0, twice, 0, half);
    Float32Vector handedBack = HiddenUnits.copy(twice);
    units.keepHalf(to, handedBack, 0);
    Float32Vector otherDropped = HiddenUnits.copy(to);
    units.keepHalf(to, otherDropped, 0);

    return Barrier.along(
        List.of(from, dropped, copied, handedOver, twice, handedBack, otherDropped, to), subject);
  }
}
