package org.example;

import org.estafette.algorithm.data.Images;
import org.estafette.algorithm.model.Model;
import org.estafette.algorithm.model.ModelProvider;
import org.estafette.algorithm.model.samediff.SameDiffModel;
import org.nd4j.autodiff.samediff.SDVariable;
import org.nd4j.autodiff.samediff.SameDiff;
import org.nd4j.linalg.api.buffer.DataType;
import org.nd4j.linalg.factory.Nd4j;

public final class Net implements ModelProvider {
  @Override
  public Model create(Request request) {
    Images images = (Images) request.dataset();
    int pixels = images.form().size();
    SameDiff sd = SameDiff.create();
    SDVariable x = sd.placeHolder("x", DataType.FLOAT, -1, pixels);
    SDVariable y = sd.placeHolder("y", DataType.FLOAT, -1, images.classes());
    SDVariable first = sd.var("first", Nd4j.zeros(DataType.FLOAT, pixels, 128));
    SDVariable second = sd.var("second", Nd4j.zeros(DataType.FLOAT, 128, images.classes()));
    SDVariable logits = sd.nn().relu(x.mmul(first), 0).mmul(second);
    y.mul(sd.nn().logSoftmax(logits)).sum(1).neg().mean("loss");
    return new SameDiffModel(request.device(), sd, "x", "y", "loss");
  }
}
