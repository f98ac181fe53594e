// Operations on flat vectors: arithmetic, sums, conversions and inner-optimizer steps.
#include "common.cuh"

KERNEL void scale_f(float* x, float factor, u64 n, int wide) {
  over(n, wide, [&](auto count, u64 i) {
    constexpr int N = decltype(count)::n;
    Pack<N> a = load<N>(x + i);
#pragma unroll
    for (int j = 0; j < N; j++) a.v[j] *= factor;
    store<N>(x + i, a);
  });
}

// Divides by the norm, whose square is given.
KERNEL void normalize_f(float* x, const double* square, float epsilon, u64 n, int wide) {
  float factor = (float)(1 / (sqrt(*square) + epsilon));
  over(n, wide, [&](auto count, u64 i) {
    constexpr int N = decltype(count)::n;
    Pack<N> a = load<N>(x + i);
#pragma unroll
    for (int j = 0; j < N; j++) a.v[j] *= factor;
    store<N>(x + i, a);
  });
}

// Copies n elements, in rows of the given number of columns, between matrices of other widths.
KERNEL void copy_block_f(
    float* to, int toWidth, const float* from, int fromWidth, int columns, u64 n) {
  over(n, 0, [&](auto count, u64 i) {
    u64 row = i / columns, column = i % columns;
    to[row * toWidth + column] = from[row * fromWidth + column];
  });
}

KERNEL void add_f(float* out, const float* a, const float* b, u64 n, int wide) {
  over(n, wide, [&](auto count, u64 i) {
    constexpr int N = decltype(count)::n;
    Pack<N> p = load<N>(a + i), q = load<N>(b + i);
#pragma unroll
    for (int j = 0; j < N; j++) p.v[j] += q.v[j];
    store<N>(out + i, p);
  });
}

KERNEL void subtract_f(float* out, const float* a, const float* b, u64 n, int wide) {
  over(n, wide, [&](auto count, u64 i) {
    constexpr int N = decltype(count)::n;
    Pack<N> p = load<N>(a + i), q = load<N>(b + i);
#pragma unroll
    for (int j = 0; j < N; j++) p.v[j] -= q.v[j];
    store<N>(out + i, p);
  });
}

KERNEL void axpy_f(float* y, const float* x, float factor, u64 n, int wide) {
  over(n, wide, [&](auto count, u64 i) {
    constexpr int N = decltype(count)::n;
    Pack<N> p = load<N>(y + i), q = load<N>(x + i);
#pragma unroll
    for (int j = 0; j < N; j++) p.v[j] = fmaf(factor, q.v[j], p.v[j]);
    store<N>(y + i, p);
  });
}

KERNEL void narrow(bf16* to, const float* from, u64 n, int wide) {
  over(n, wide, [&](auto count, u64 i) {
    constexpr int N = decltype(count)::n;
    store<N>(to + i, load<N>(from + i));
  });
}

KERNEL void widen(float* to, const bf16* from, u64 n, int wide) {
  over(n, wide, [&](auto count, u64 i) {
    constexpr int N = decltype(count)::n;
    store<N>(to + i, load<N>(from + i));
  });
}

// One partial sum per block. The result depends on the grid size, which the caller must keep
// constant.
KERNEL void dot_partial(double* partial, const float* a, const float* b, u64 n, int wide) {
  SHARED double slots[32];
  double sum = 0;
  over(n, wide, [&](auto count, u64 i) {
    constexpr int N = decltype(count)::n;
    Pack<N> p = load<N>(a + i), q = load<N>(b + i);
#pragma unroll
    for (int j = 0; j < N; j++) sum += (double)p.v[j] * q.v[j];
  });
  sum = blockSum(sum, slots);
  if (threadIdx.x == 0) partial[blockIdx.x] = sum;
}

// One block.
KERNEL void sum_doubles(double* out, const double* x, int n) {
  SHARED double slots[32];
  double sum = 0;
  for (int i = threadIdx.x; i < n; i += blockDim.x) sum += x[i];
  sum = blockSum(sum, slots);
  if (threadIdx.x == 0) out[0] = sum;
}

// One block.
KERNEL void sum_floats(double* out, const float* x, int n) {
  SHARED double slots[32];
  double sum = 0;
  for (int i = threadIdx.x; i < n; i += blockDim.x) sum += x[i];
  sum = blockSum(sum, slots);
  if (threadIdx.x == 0) out[0] = sum;
}

// In the steps, copy (may be null) receives the new parameters in bfloat16.

KERNEL void sgd_step(
    float* x, bf16* copy, const float* g, float rate, float decay, float scale, u64 n, int wide) {
  over(n, wide, [&](auto count, u64 i) {
    constexpr int N = decltype(count)::n;
    Pack<N> p = load<N>(x + i), d = load<N>(g + i);
#pragma unroll
    for (int j = 0; j < N; j++) {
      float by = fmaf(decay, p.v[j], scale * d.v[j]);
      p.v[j] = fmaf(-rate, by, p.v[j]);
    }
    store<N>(x + i, p);
    if (copy) store<N>(copy + i, p);
  });
}

KERNEL void momentum_step(
    float* x, bf16* copy, float* m, const float* g, float rate, float momentum, int nesterov,
    float decay, float scale, u64 n, int wide) {
  over(n, wide, [&](auto count, u64 i) {
    constexpr int N = decltype(count)::n;
    Pack<N> p = load<N>(x + i), d = load<N>(g + i), k = load<N>(m + i);
#pragma unroll
    for (int j = 0; j < N; j++) {
      float by = fmaf(decay, p.v[j], scale * d.v[j]);
      k.v[j] = fmaf(momentum, k.v[j], by);
      p.v[j] = fmaf(-rate, nesterov ? fmaf(momentum, k.v[j], by) : k.v[j], p.v[j]);
    }
    store<N>(m + i, k);
    store<N>(x + i, p);
    if (copy) store<N>(copy + i, p);
  });
}

KERNEL void adamw_step(
    float* x, bf16* copy, float* m, float* v, const float* g, float beta1, float beta2,
    float epsilon, float decayFactor, float stepSize, float rootScale, float scale, u64 n,
    int wide) {
  over(n, wide, [&](auto count, u64 i) {
    constexpr int N = decltype(count)::n;
    Pack<N> p = load<N>(x + i), d = load<N>(g + i), a = load<N>(m + i), b = load<N>(v + i);
#pragma unroll
    for (int j = 0; j < N; j++) {
      float by = scale * d.v[j];
      a.v[j] = fmaf(beta1, a.v[j], (1 - beta1) * by);
      b.v[j] = fmaf(beta2, b.v[j], (1 - beta2) * by * by);
      float below = fmaf(sqrtf(b.v[j]), rootScale, epsilon);
      p.v[j] = fmaf(decayFactor, p.v[j], -(stepSize * a.v[j] / below));
    }
    store<N>(m + i, a);
    store<N>(v + i, b);
    store<N>(x + i, p);
    if (copy) store<N>(copy + i, p);
  });
}
