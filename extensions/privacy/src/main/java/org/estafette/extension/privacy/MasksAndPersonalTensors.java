package org.estafette.extension.privacy;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.algorithm.privacy.masks.MaskingServer;
import org.estafette.algorithm.privacy.masks.MaskingWorker;
import org.estafette.algorithm.server.Server;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.partial.PersonalWorker;
import org.estafette.memory.TensorSpec;
import org.estafette.training.feature.privacy.Concealment;

/** Wraps the server and the workers of a run that conceals pushes or tensors. */
@AutoService(Concealment.class)
public final class MasksAndPersonalTensors implements Concealment {
  @Override
  public Server unmasking(Server rounds, double range) {
    return new MaskingServer(rounds, range);
  }

  @Override
  public ServerWorker masking(ServerWorker plain, byte[] secret, double range, double clip) {
    return new MaskingWorker(plain, secret, range, clip);
  }

  @Override
  public ServerWorker keeping(ServerWorker plain, List<TensorSpec> personal) {
    return new PersonalWorker(plain, personal);
  }
}
