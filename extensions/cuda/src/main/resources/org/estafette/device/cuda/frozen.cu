// Matrices that stay in the format in which they are stored. If "wide" is set, their rows have a
// multiple of four elements.
#include "common.cuh"

// The numbers that CudaFrozenMatrix gives to the values of WeightFormat.
enum Format { FLOAT32, BFLOAT16, FLOAT16, Q8_0, Q4_0 };

DEVICE float halfToFloat(u32 half) {
  u32 size = half & 0x7fffu;
  u32 bits = size < 0x400u    ? __float_as_uint((float)size * (1.0f / (1 << 24)))
             : size < 0x7c00u ? (size << 13) + ((127u - 15u) << 23)
                              : size << 13 | 0x7f800000u;
  return __uint_as_float(bits | (half & 0x8000u) << 16);
}

// N weights, from element i on, which is a multiple of N. The blocks of 32 are WeightQuantizer's.
template <int N>
DEVICE Pack<N> weights(const u16* stored, int format, u64 i) {
  if (format == FLOAT32) return load<N>((const float*)stored + i);
  if (format == BFLOAT16) return load<N>((const bf16*)stored + i);
  Pack<N> r;
  if (format == FLOAT16) {
#pragma unroll
    for (int j = 0; j < N; j++) r.v[j] = halfToFloat(stored[i + j]);
    return r;
  }
  const u16* block = stored + i / 32 * (format == Q8_0 ? 17 : 9);
  const signed char* levels = (const signed char*)(block + 1);
  float scale = halfToFloat(block[0]);
  u32 at = (u32)i % 32;
#pragma unroll
  for (int j = 0; j < N; j++) {
    int level = format == Q8_0 ? levels[at + j] : (levels[at % 16 + j] >> (at / 16 * 4) & 15) - 8;
    r.v[j] = scale * (float)level;
  }
  return r;
}

template <class T>
DEVICE void unpack(T* to, const u16* stored, int format, u64 n, int wide) {
  over(n, wide, [&](auto count, u64 i) {
    constexpr int N = decltype(count)::n;
    store<N>(to + i, weights<N>(stored, format, i));
  });
}

KERNEL void frozen_unpack_f(float* to, const u16* stored, int format, u64 n, int wide) {
  unpack(to, stored, format, n, wide);
}

KERNEL void frozen_unpack_b(bf16* to, const u16* stored, int format, u64 n, int wide) {
  unpack(to, stored, format, n, wide);
}

// out = W·x, or out += W·x. One warp per row.
KERNEL void frozen_dot_rows(
    float* out, const u16* stored, int format, const float* x, int rows, int width, int accumulate,
    int wide) {
  u32 warps = blockDim.x >> 5;
  for (u32 r = blockIdx.x * warps + (threadIdx.x >> 5); r < (u32)rows; r += gridDim.x * warps) {
    float sum = 0;
    overRow(width, wide, [&](auto count, int c) {
      constexpr int N = decltype(count)::n;
      Pack<N> w = weights<N>(stored, format, (u64)r * width + c), a = load<N>(x + c);
#pragma unroll
      for (int j = 0; j < N; j++) sum = fmaf(w.v[j], a.v[j], sum);
    });
    sum = warpSum(sum);
    if ((threadIdx.x & 31) == 0) out[r] = accumulate ? out[r] + sum : sum;
  }
}

// Writes the rows of out whose index is one of first … first + rows − 1, which are stored here.
KERNEL void frozen_lookup(
    float* out, const int* indices, const u16* stored, int format, int first, int rows, u64 n,
    int width, int wide) {
  overRows(n, (u32)width, wide, [&](auto count, u64 i, u32 c) {
    constexpr int N = decltype(count)::n;
    u32 r = (u32)indices[i / (u32)width] - (u32)first;
    if (r < (u32)rows) store<N>(out + i, weights<N>(stored, format, (u64)r * width + c));
  });
}
