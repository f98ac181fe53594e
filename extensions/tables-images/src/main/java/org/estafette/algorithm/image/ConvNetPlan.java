package org.estafette.algorithm.image;

import org.estafette.algorithm.data.ImageForm;
import org.estafette.device.image.ConvolutionShape;
import org.estafette.device.image.GroupShape;
import org.estafette.kernel.image.Windows;
import org.jspecify.annotations.Nullable;

/** How many images go through a {@link ConvNet} at once, and all sizes that follow from that. */
public final class ConvNetPlan {
  /** Target size of the widest activation, so that it and its neighbours fit the L2 cache. */
  private static final long CACHED = 1L << 16;

  private final ConvNetConfig config;
  private final int images;
  private final @Nullable Shapes[] shapes;

  /** Windows of each block's pooling. */
  final Windows[] windows;

  /** Elements of one image's widest activation. */
  final int widest;

  public ConvNetPlan(ConvNetConfig config, int batch) {
    this.config = config;
    int blocks = config.blocks();
    long widest = 0;
    for (int i = 0; i < blocks; i++) {
      widest = Math.max(widest, (long) area(i) * config.channels().get(i));
    }
    this.images = (int) Math.clamp(CACHED / widest, 1L, batch);
    this.shapes = new Shapes[images + 1];
    this.windows = new Windows[blocks];
    this.widest = Math.toIntExact(widest);
    for (int i = 0; i < blocks; i++) {
      int channels = config.channels().get(i);
      ImageForm form = config.form(i);
      windows[i] =
          i < blocks - 1
              ? Windows.tiles(form.height(), form.width(), channels, ConvNetConfig.POOL)
              : Windows.whole(form.height(), form.width(), channels);
    }
  }

  int area(int block) {
    return config.form(block).height() * config.form(block).width();
  }

  /** Images per pass. */
  public int images() {
    return images;
  }

  /** The sizes for that many images, 1 … {@link #images}; cached. */
  Shapes shapes(int count) {
    Shapes cached = shapes[count];
    if (cached == null) {
      cached = Shapes.of(config, count);
      shapes[count] = cached;
    }
    return cached;
  }

  /** Sizes of the operations of each block on some number of images. */
  record Shapes(int images, ConvolutionShape[] convolutions, GroupShape[] groups) {
    static Shapes of(ConvNetConfig config, int images) {
      ConvolutionShape[] convolutions = new ConvolutionShape[config.blocks()];
      GroupShape[] groups = new GroupShape[config.blocks()];
      for (int i = 0; i < config.blocks(); i++) {
        ImageForm in = config.form(i);
        int out = config.channels().get(i);
        int kernel = ConvNetConfig.KERNEL;
        Windows windows =
            new Windows(in.height(), in.width(), in.channels(), kernel, kernel, 1, kernel / 2);
        convolutions[i] = new ConvolutionShape(images, windows, out);
        groups[i] = new GroupShape(images, in.height() * in.width(), out, config.groups());
      }
      return new Shapes(images, convolutions, groups);
    }
  }
}
