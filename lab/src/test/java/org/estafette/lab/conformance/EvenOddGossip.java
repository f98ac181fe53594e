package org.estafette.lab.conformance;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.GraphView;
import org.estafette.algorithm.peer.Neighbourhood;
import org.estafette.algorithm.peer.PeerAlgorithm;
import org.estafette.algorithm.peer.PeerMethod;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float64Vector;
import org.estafette.memory.Lease;

/**
 * A gossip method over two graphs at once, the even coordinates over one and the odd ones over the
 * other: it runs two methods on full vectors and uses half of the coordinates of each.
 */
final class EvenOddGossip implements PeerMethod {
  private final PeerMethod even;
  private final PeerMethod odd;
  private final Neighbourhood aroundEven;
  private final Neighbourhood aroundOdd;
  private final Float64Vector x;
  private final Float64Vector xOdd;
  private final Float64Vector delta;

  private EvenOddGossip(
      PeerMethod even, PeerMethod odd, Neighbourhood aroundEven, Neighbourhood aroundOdd) {
    this.even = even;
    this.odd = odd;
    this.aroundEven = aroundEven;
    this.aroundOdd = aroundOdd;
    long length = SweepMethods.length(10);
    this.x = Float64Vector.zeros(length);
    this.xOdd = Float64Vector.zeros(length);
    this.delta = Float64Vector.zeros(length);
  }

  static List<PeerAlgorithm> of(
      List<PeerMethod> even, List<PeerMethod> odd, GraphView a, GraphView b) {
    SortedSet<PeerId> workers = new TreeSet<>();
    for (int i = 0; i < even.size(); i++) {
      workers.add(PeerId.worker(i));
    }
    List<PeerAlgorithm> all = new ArrayList<>();
    for (PeerId id : workers) {
      all.add(
          new EvenOddGossip(
              even.get(id.slot()),
              odd.get(id.slot()),
              a.around(id, workers, 1, 0),
              b.around(id, workers, 1, 0)));
    }
    return all;
  }

  /** The union of both graphs; each method keeps its own weights. */
  static GraphView both(GraphView a, GraphView b) {
    return (self, live, round, exchange) -> {
      SortedSet<PeerId> all = new TreeSet<>(a.around(self, live, round, exchange).to());
      all.addAll(b.around(self, live, round, exchange).to());
      List<PeerId> both = List.copyOf(all);
      List<Double> none = Collections.nCopies(both.size(), 0.0);
      return new Neighbourhood(self, live.size(), both, both, 1, none, none);
    };
  }

  @Override
  public void rewire(Neighbourhood around, long generation) {
    even.rewire(aroundEven, generation);
    odd.rewire(aroundOdd, generation);
  }

  @Override
  public void begin(FlatVector start) {
    x.copyFrom(start);
    xOdd.copyFrom(start);
    even.begin(x);
    odd.begin(xOdd);
  }

  @Override
  public int parts() {
    return even.parts() + odd.parts();
  }

  private boolean isEven(int part) {
    return part < even.parts();
  }

  private boolean carries(PeerId neighbour, int part) {
    return (isEven(part) ? aroundEven : aroundOdd).from().contains(neighbour);
  }

  @Override
  public boolean alike() {
    return false;
  }

  @Override
  public boolean conflatable() {
    return even.conflatable();
  }

  @Override
  public List<FlatVector> moments() {
    List<FlatVector> a = even.moments();
    List<FlatVector> b = odd.moments();
    for (int m = 0; m < a.size(); m++) {
      join(a.get(m), b.get(m));
    }
    return a;
  }

  /**
   * Copies the odd coordinates of the second vector into the first, which supplies the even ones.
   */
  private static void join(FlatVector into, FlatVector odds) {
    for (long k = 1; k < into.length(); k += 2) {
      into.set(k, odds.get(k));
    }
  }

  @Override
  public void trained(FlatVector at, FlatVector step, double rate) {
    delta.copyFrom(step);
    even.trained(at, step, rate);
    odd.trained(at, delta, rate);
  }

  @Override
  public double compose(PeerId to, int part, FlatVector into) {
    if (!carries(to, part)) {
      return 0;
    }
    return isEven(part) ? even.compose(to, part, into) : odd.compose(to, part - even.parts(), into);
  }

  @Override
  public void receive(PeerId from, int part, double mass, Lease values) {
    if (!carries(from, part)) {
      values.close();
    } else if (isEven(part)) {
      even.receive(from, part, mass, values);
    } else {
      odd.receive(from, part - even.parts(), mass, values);
    }
  }

  @Override
  public boolean average(FlatVector into) {
    x.copyFrom(into);
    xOdd.copyFrom(into);
    boolean more = even.average(x) | odd.average(xOdd);
    into.copyFrom(x);
    join(into, xOdd);
    return more;
  }

  @Override
  public double spread() {
    return Math.max(even.spread(), odd.spread());
  }

  @Override
  public void close() {
    even.close();
    odd.close();
  }
}
