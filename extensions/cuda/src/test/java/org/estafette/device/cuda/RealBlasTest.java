package org.estafette.device.cuda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the binding with the real cuBLAS, if it is installed. Needs no GPU. */
@Tag("acceptance")
class RealBlasTest {
  private CudaBlasLibrary blas;

  @BeforeEach
  void look() {
    try {
      blas = CudaBlasLibrary.open(CudaLibraries.ofProcess().cublas(CudaLibraries.ANY));
    } catch (CudaUnavailableException e) {
      abort("skipped: " + e.getMessage());
    }
  }

  @Test
  void allFunctionsShouldBeLinked() {
    assertThat(blas.version()).isBetween(12, 20);
    assertThat(blas.description())
        .matches("cuBLAS \\d+\\.\\d+\\.\\d+ at .*(libcublas\\.so|cublas64_).*");
  }

  @Test
  void createShouldFailWithoutADriver() {
    try {
      CudaDriverLibrary.open(CudaLibraries.ofProcess().driver());
      assumeTrue(false, "skipped: there is a GPU here");
    } catch (CudaUnavailableException e) {
      assertThatThrownBy(() -> blas.create(0, 256, 256))
          .isInstanceOf(CudaException.class)
          .hasMessage(
              "cublasCreate: error 1, the library was not initialized, while starting cuBLAS");
    }
  }
}
