package org.estafette.algorithm.peer;

import org.apiguardian.api.API;
import org.estafette.memory.Layout;
import org.estafette.memory.Precision;

/** Creates a {@link PeerMethod}, for workers that average with their neighbours in rounds. */
@API(status = API.Status.STABLE)
public interface PeerMethodProvider extends PeerAlgorithmProvider {
  @Override
  PeerMethod method(Request request, Layout layout, Precision precision);
}
