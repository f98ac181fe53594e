// Compression with error feedback, bit-identical to BinQuantizer, BlockQuantizer and TopK.
//
// A thread block is one warp. error is null if a vector is encoded without feedback.
#include "common.cuh"

typedef unsigned char u8;

constexpr int BLOCK = 2048;
constexpr int CHUNK = 4096;
constexpr int SUMS = 16;

// Elements of the part that this warp works on, if n elements are cut into parts of that size.
DEVICE int partLength(int n, int size) {
  int rest = n - (int)blockIdx.x * size;
  return rest < size ? rest : size;
}

// v = error + x, which becomes the error; x = 0. This is the result if nothing is sent.
DEVICE void holdBack(float* error, float* x, int from, int n, float* v) {
  for (int i = threadIdx.x; i < n; i += 32) {
    v[i] = error ? error[from + i] + x[from + i] : x[from + i];
    if (error) error[from + i] = v[i];
    x[from + i] = 0.0f;
  }
  __syncwarp();
}

// Moves a value from the error into the vector that is sent.
DEVICE void release(float* error, float* x, int i, float value) {
  if (error) error[i] -= value;
  x[i] = value;
}

DEVICE u32 magnitude(float x) { return __float_as_uint(x) & 0x7fffffffu; }

// Lane l writes byte l of a word, if it is among the first count. The address may be odd.
DEVICE void putBytes(u8* to, u32 word, int count) {
  int lane = threadIdx.x;
  if (lane < 4 && lane < count) to[lane] = (u8)(word >> 8 * lane);
}

struct Above {
  double sum;
  int count;
};

// The elements at or above a limit, added in the order of the CPU.
DEVICE Above above(const float* v, int n, float limit) {
  SHARED float sums[SUMS];
  SHARED int counts[SUMS];
  if (threadIdx.x < SUMS) {
    float sum = 0.0f;
    int count = 0;
    for (int i = threadIdx.x; i < n; i += SUMS) {
      sum += v[i] >= limit ? v[i] : 0.0f;
      count += v[i] >= limit;
    }
    sums[threadIdx.x] = sum;
    counts[threadIdx.x] = count;
  }
  __syncwarp();
  Above all = {0.0, 0};
  for (int s = 0; s < SUMS; s++) {
    all.sum += sums[s];
    all.count += counts[s];
  }
  __syncwarp();
  return all;
}

// The mean of the elements that are in a but not in b.
DEVICE float meanBetween(Above a, Above b, float ofNone) {
  return a.count == b.count ? ofNone : (float)((a.sum - b.sum) / (a.count - b.count));
}

// 1 or 2 bits. Block b is sent if b % every == first.
KERNEL void encode_bins(float* error, float* x, u8* out, int length, int bits, int every,
                        int first) {
  SHARED float v[BLOCK];
  int from = blockIdx.x * BLOCK;
  int n = partLength(length, BLOCK);
  holdBack(error, x, from, n, v);
  if ((int)blockIdx.x % every != first) return;

  Above none = {0.0, 0};
  Above all = {above(v, n, -INFINITY).sum, n};
  float middle = meanBetween(all, none, 0.0f);
  Above upper = above(v, n, middle);
  float low = meanBetween(all, upper, middle);
  float high = meanBetween(upper, none, middle);
  float means[4] = {low, low, high, high};
  if (bits == 2) {
    Above most = above(v, n, low);
    Above least = above(v, n, high);
    means[0] = meanBetween(all, most, low);
    means[1] = meanBetween(most, upper, low);
    means[2] = meanBetween(upper, least, high);
    means[3] = meanBetween(least, none, high);
  }
  bool finite = true;
#pragma unroll
  for (int p = 0; p < 4; p++) finite &= magnitude(means[p]) < 0x7f800000u;

  u8* to = out + blockIdx.x / every * ((4 << bits) + bits * BLOCK / 8);
#pragma unroll
  for (int p = 0; p < 4; p++) {
    if (!finite) means[p] = 0.0f;
    if (bits == 2 || p % 2 == 0) {
      putBytes(to, __float_as_uint(means[p]), 4);
      to += 4;
    }
  }
  int plane = (n + 7) / 8;
  for (int base = 0; base < n; base += 32) {
    int i = base + threadIdx.x;
    bool up = i < n && v[i] >= middle;
    bool again = i < n && v[i] >= (up ? high : low);
    putBytes(to + base / 8, __ballot_sync(ALL_LANES, up), plane - base / 8);
    if (bits == 2) {
      putBytes(to + plane + base / 8, __ballot_sync(ALL_LANES, again), plane - base / 8);
    }
    float mean = up ? (again ? means[3] : means[2]) : (again ? means[1] : means[0]);
    if (i < n) release(error, x, from + i, mean);
  }
}

// 4 or 8 bits, rounded to the nearest level. Block b is sent if b % every == first.
KERNEL void encode_grid(float* error, float* x, u8* out, int length, int bits, int every,
                        int first) {
  SHARED float v[BLOCK];
  int from = blockIdx.x * BLOCK;
  int n = partLength(length, BLOCK);
  holdBack(error, x, from, n, v);
  if ((int)blockIdx.x % every != first) return;

  int zero = 1 << (bits - 1);
  int packed = 1 + GRID_BLOCK * bits / 8;
  u8* to = out + blockIdx.x / every * (BLOCK / GRID_BLOCK) * packed;
  for (int base = 0; base < n; base += GRID_BLOCK, to += packed) {
    int end = base + GRID_BLOCK < n ? base + GRID_BLOCK : n;
    u32 largest = 0;
    for (int i = base + threadIdx.x; i < end; i += 32) {
      largest = magnitude(v[i]) > largest ? magnitude(v[i]) : largest;
    }
    Grid grid = gridOfWarp(largest, bits);
    if (threadIdx.x == 0) to[0] = (u8)(grid.exponent + 127);
    // Each lane fills whole bytes.
    int perByte = 8 / bits;
    for (int i = base + perByte * threadIdx.x; i < end; i += perByte * 32) {
      u32 levels = 0;
      for (int j = 0; j < perByte && i + j < end; j++) {
        float shifted = fmaf(v[i + j], grid.inverse, zero + 0.5f);
        int level = (shifted == shifted ? (int)shifted : 0) - zero;
        release(error, x, from + i + j, level * grid.scale);
        levels |= (level & (2 * zero - 1)) << bits * j;
      }
      to[1 + (i - base) / perByte] = (u8)levels;
    }
  }
}

// An element that top-k has chosen; an unused entry has the place -1.
struct Chosen {
  int place;
  float value;
};

DEVICE int countAtLeast(const float* v, int n, u32 limit) {
  int count = 0;
  for (int i = threadIdx.x; i < n; i += 32) count += magnitude(v[i]) >= limit;
  return (int)warpSum((float)count);
}

// Fills most entries for each chunk with its largest elements, in their order; mostOfLast of them
// for the last chunk. Of equal elements the first are taken, zeros never.
KERNEL void choose_largest(float* error, float* x, Chosen* chosen, int length, int chunk, int most,
                           int mostOfLast) {
  SHARED float v[CHUNK];
  int from = blockIdx.x * chunk;
  int n = partLength(length, chunk);
  int wanted = blockIdx.x == gridDim.x - 1 ? mostOfLast : most;
  holdBack(error, x, from, n, v);

  // The smallest magnitude among the wanted ones, found bit by bit.
  u32 limit = 0;
  for (u32 bit = 1u << 30; bit > 0; bit >>= 1) {
    if (countAtLeast(v, n, limit | bit) >= wanted) limit |= bit;
  }
  int ties = limit == 0 ? 0 : wanted - countAtLeast(v, n, limit + 1);

  Chosen* to = chosen + blockIdx.x * most;
  u32 lanesBefore = (1u << threadIdx.x) - 1;
  int count = 0;
  for (int base = 0; base < n; base += 32) {
    int i = base + threadIdx.x;
    u32 m = i < n ? magnitude(v[i]) : 0;
    u32 tied = __ballot_sync(ALL_LANES, m == limit);
    bool take = m > limit || (m == limit && __popc(tied & lanesBefore) < ties);
    u32 taken = __ballot_sync(ALL_LANES, take);
    if (take) to[count + __popc(taken & lanesBefore)] = {from + i, v[i]};
    ties -= __popc(tied);
    count += __popc(taken);
  }
  for (int j = count + threadIdx.x; j < most; j += 32) to[j] = {-1, 0.0f};
}

// Sends the chosen elements, whose values the host has rounded. Takes blocks of any size.
KERNEL void release_chosen(float* error, float* x, const Chosen* chosen, u64 entries) {
  over(entries, 0, [&](auto, u64 j) {
    if (chosen[j].place >= 0) release(error, x, chosen[j].place, chosen[j].value);
  });
}
