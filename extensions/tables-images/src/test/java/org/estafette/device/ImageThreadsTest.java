package org.estafette.device;

import static java.lang.foreign.ValueLayout.JAVA_FLOAT;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.device.image.ConvolutionShape;
import org.estafette.device.image.GroupShape;
import org.estafette.device.image.ImageOps;
import org.estafette.kernel.image.ImageKernels;
import org.estafette.kernel.image.Windows;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** See {@link CpuThreadsTest}. */
final class ImageThreadsTest extends SharedOperations {

  @TestFactory
  Stream<DynamicTest> operationsShouldNotDependOnTheThreads() {
    ImageOps ops = ImageOps.of(cpu);
    ImageKernels k = ImageKernels.best();
    int images = 70;
    Windows tiles = Windows.tiles(10, 10, 12, 2);
    GroupShape groups = new GroupShape(images, 100, 12, 3);
    exact("relu", () -> ops.relu(v[0], N), () -> k.relu(a[0], N));
    exact(
        "maxPool",
        () -> {
          ops.maxPool(v[0], v[1], tiles, images);
          ops.maxPoolBackward(v[2], v[3], v[0], v[1], tiles, images);
        },
        () -> {
          k.maxPool(a[0], a[1], tiles, images);
          k.maxPoolBackward(a[2], a[3], a[0], a[1], tiles, images);
        });
    exact(
        "averagePool",
        () -> ops.averagePool(v[0], v[1], tiles, images),
        () -> k.averagePool(a[0], a[1], tiles, images));
    exact(
        "averagePoolBackward",
        () -> ops.averagePoolBackward(v[0], v[1], tiles, images),
        () -> k.averagePoolBackward(a[0], a[1], tiles, images));
    exact(
        "groupNorm",
        () -> ops.groupNorm(v[0], v[1], v[2], v[3], v[4], v[5], groups),
        () -> k.groupNorm(a[0], a[1], a[2], a[3], a[4], a[5], images, 100, 12, 3));
    close(
        "groupNormBackward",
        () -> ops.groupNormBackward(v[0], v[1], v[2], v[3], v[4], v[5], v[7], v[6], v[8], groups),
        () -> {
          k.groupNormBackward(
              a[0], a[1], a[2], a[3], a[4], a[5], a[7], a[6], a[8], images, 100, 12, 3);
          MemorySegment.copy(start, 8 * LENGTH, f[8].segment(), JAVA_FLOAT, 0, 24);
        });
    for (Windows w :
        List.of(new Windows(10, 10, 12, 3, 3, 1, 1), new Windows(10, 10, 12, 1, 1, 1, 0))) {
      ConvolutionShape all = new ConvolutionShape(images, w, 5);
      ConvolutionShape one = new ConvolutionShape(1, w, 5);
      close(
          "convolution " + w,
          () -> ops.convolution(v[0], v[1], v[2], v[3], all),
          () ->
              each(
                  images,
                  i -> ops.convolution(from(0, i, 500), from(1, i, 1200), v[2], v[3], one)));
      close(
          "weight gradient " + w,
          () -> ops.convolutionWeightGradient(v[0], v[1], v[2], v[3], all),
          () ->
              each(
                  images,
                  i ->
                      ops.convolutionWeightGradient(
                          v[0], from(1, i, 500), from(2, i, 1200), v[3], one)));
      close(
          "input gradient " + w,
          () -> ops.convolutionInputGradient(v[0], v[1], v[2], v[3], all),
          () ->
              each(
                  images,
                  i ->
                      ops.convolutionInputGradient(
                          from(0, i, 1200), from(1, i, 500), v[2], v[3], one)));
    }
    return tests();
  }
}
