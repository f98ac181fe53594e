package org.estafette.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.estafette.kernel.KernelCheck.Finding;
import org.estafette.kernel.KernelCheck.Verdict;
import org.estafette.kernel.image.ImageCases;
import org.estafette.kernel.image.ImageKernels;
import org.junit.jupiter.api.Test;

/** The check of a machine covers the kernels for images. */
final class ImageCasesTest {
  @Test
  void everyKernelShouldHaveACase() {
    KernelCheckTest.covers(ImageKernels.class, ImageKernels.scalar(), ImageCases.images());
  }

  @Test
  void theCheckShouldFindThem() {
    List<Finding> findings = new ArrayList<>();
    KernelCheck.run(1, findings::add);
    assertThat(findings).anyMatch(f -> f.what().equals("images") && f.verdict() == Verdict.OK);
  }
}
