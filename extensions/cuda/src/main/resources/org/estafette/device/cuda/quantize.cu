// Block-wise stochastic quantization; see BlockQuantizer for the format.
#include "common.cuh"

// SplitMix64: 64 random bits for four elements.
DEVICE u64 randomBits(u64 key, u64 group) {
  u64 z = key + 0x9E3779B97F4A7C15ull * (group + 1);
  z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9ull;
  z = (z ^ (z >> 27)) * 0x94D049BB133111EBull;
  return z ^ (z >> 31);
}

// One warp per quantization block; each lane processes two groups of four adjacent elements.
KERNEL void quantize(float* x, int bits, u64 key, u64 n, int wide) {
  int above = 1 << (bits - 1);
  int lane = threadIdx.x & 31;
  u64 warps = (u64)gridDim.x * (blockDim.x >> 5);
  u64 blocks = (n + GRID_BLOCK - 1) / GRID_BLOCK;
  u64 first = (u64)blockIdx.x * (blockDim.x >> 5) + (threadIdx.x >> 5);
  for (u64 block = first; block < blocks; block += warps) {
    u64 at[2];
    float v[8];
    u32 largest = 0;
#pragma unroll
    for (int h = 0; h < 2; h++) {
      u64 i = at[h] = block * GRID_BLOCK + 128 * h + 4 * lane;
      if (wide && i + 4 <= n) {
        Pack<4> p = load<4>(x + i);
#pragma unroll
        for (int j = 0; j < 4; j++) v[4 * h + j] = p.v[j];
      } else {
#pragma unroll
        for (int j = 0; j < 4; j++) v[4 * h + j] = i + j < n ? x[i + j] : 0.0f;
      }
#pragma unroll
      for (int j = 0; j < 4; j++) {
        u32 bitsOf = __float_as_uint(v[4 * h + j]) & 0x7fffffffu;
        largest = bitsOf > largest ? bitsOf : largest;
      }
    }
    Grid grid = gridOfWarp(largest, bits);
    if (grid.scale == 0.0f) continue;  // The block stays unchanged; all lanes agree on that.
#pragma unroll
    for (int h = 0; h < 2; h++) {
      u64 i = at[h];
      u64 random = randomBits(key, i / 4);
      Pack<4> p;
#pragma unroll
      for (int j = 0; j < 4; j++) {
        float up = (float)above + (float)((u32)(random >> (16 * j)) & 0xffffu) * 0x1p-16f;
        p.v[j] = (float)((int)fmaf(v[4 * h + j], grid.inverse, up) - above) * grid.scale;
      }
      if (wide && i + 4 <= n) {
        store<4>(x + i, p);
      } else {
#pragma unroll
        for (int j = 0; j < 4; j++)
          if (i + j < n) x[i + j] = p.v[j];
      }
    }
  }
}
