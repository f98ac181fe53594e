package org.estafette.kernel.image;

import static org.estafette.kernel.KernelCase.close;

import com.google.auto.service.AutoService;
import java.util.List;
import org.estafette.kernel.KernelCase;
import org.estafette.kernel.KernelCheck;

/** What {@link KernelCheck} asks of the kernels for images: each of their methods. */
@AutoService(KernelCheck.Part.class)
public final class ImageCases implements KernelCheck.Part {
  @Override
  public KernelCheck.Finding check(int rounds) {
    return KernelCheck.attempt(
        "images",
        what ->
            KernelCheck.compare(
                what, images(), ImageKernels.best(), ImageKernels.scalar(), rounds));
  }

  public static List<KernelCase<ImageKernels>> images() {
    int channels = 38;
    Windows sliding = new Windows(4, 4, channels, 3, 3, 2, 1);
    Windows tiles = Windows.tiles(4, 4, channels, 2);
    int image = tiles.imageSize();
    int patches = sliding.count() * sliding.windowSize();
    int pooled = tiles.count() * channels;
    return List.of(
        close(
            "unfold",
            (k, o) -> k.unfold(o.floats(patches), o.floats(image), sliding, 0, sliding.count())),
        close(
            "fold",
            (k, o) -> k.fold(o.floats(image), o.floats(patches), sliding, 0, sliding.count())),
        close(
            "maxPool",
            (k, o) -> {
              long in = o.floats(image);
              long out = o.floats(pooled);
              k.maxPool(out, in, tiles, 1);
              k.maxPoolBackward(o.floats(image), o.floats(pooled), out, in, tiles, 1);
            }),
        close(
            "averagePool",
            (k, o) -> {
              k.averagePool(o.floats(pooled), o.floats(image), tiles, 1);
              k.averagePoolBackward(o.floats(image), o.floats(pooled), tiles, 1);
            }),
        close(
            "groupNorm",
            (k, o) -> {
              long in = o.floats(image);
              long mean = o.floats(channels);
              long rstd = o.floats(channels);
              long gamma = o.floats(channels);
              k.groupNorm(
                  o.floats(image), mean, rstd, in, gamma, o.floats(channels), 1, 16, channels, 2);
              k.groupNormBackward(
                  o.floats(image),
                  o.floats(channels),
                  o.floats(channels),
                  o.floats(image),
                  in,
                  mean,
                  rstd,
                  gamma,
                  o.scratch(2 * channels),
                  1,
                  16,
                  channels,
                  2);
            }),
        close("relu", (k, o) -> k.relu(o.floats(415), 415)));
  }
}
