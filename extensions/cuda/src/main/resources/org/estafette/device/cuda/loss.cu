// Softmax cross-entropy, with one block per row, and the embedding with its gradient.
#include "common.cuh"

// Online softmax: the running maximum, and the sum of exp(x - max).
struct Softmax {
  float max, sum;

  DEVICE void add(float otherMax, float otherSum) {
    float m = fmaxf(max, otherMax);
    if (m == -INFINITY) return;
    sum = sum * expf(max - m) + otherSum * expf(otherMax - m);
    max = m;
  }
};

template <class T>
DEVICE void crossEntropy(
    T* logits, float* losses, const int* targets, int width, int back, float scale, int wide) {
  SHARED float maxima[32];
  SHARED float sums[32];
  T* row = logits + (u64)blockIdx.x * width;
  int target = targets[blockIdx.x];
  int lane = threadIdx.x & 31, warp = threadIdx.x >> 5, warps = blockDim.x >> 5;
  Softmax s = {-INFINITY, 0};
  int step = wide ? 4 : 1;
  for (int c = threadIdx.x * step; c < width; c += blockDim.x * step) {
    if (wide) {
      Pack<4> p = load<4>(row + c);
      float m = fmaxf(fmaxf(p.v[0], p.v[1]), fmaxf(p.v[2], p.v[3]));
      if (m > s.max) {
        s.sum *= expf(s.max - m);
        s.max = m;
      }
#pragma unroll
      for (int j = 0; j < 4; j++) s.sum += expf(p.v[j] - s.max);
    } else {
      s.add(toFloat(row[c]), 1);
    }
  }
  float right = threadIdx.x == 0 ? toFloat(row[target]) : 0;
  float max = warpMax(s.max);
  float sum = warpSum(s.max == -INFINITY ? 0 : s.sum * expf(s.max - max));
  if (lane == 0) {
    maxima[warp] = max;
    sums[warp] = sum;
  }
  __syncthreads();
  float m = lane < warps ? maxima[lane] : -INFINITY;
  float t = lane < warps ? sums[lane] : 0;
  max = warpMax(m);
  sum = warpSum(m == -INFINITY ? 0 : t * expf(m - max));
  float normalizer = max + logf(sum);
  if (threadIdx.x == 0) losses[blockIdx.x] = normalizer - right;
  if (!back) return;
  for (int c = threadIdx.x * step; c < width; c += blockDim.x * step) {
    if (wide) {
      Pack<4> p = load<4>(row + c);
#pragma unroll
      for (int j = 0; j < 4; j++) {
        p.v[j] = scale * (expf(p.v[j] - normalizer) - (c + j == target ? 1 : 0));
      }
      store<4>(row + c, p);
    } else {
      float p = expf(toFloat(row[c]) - normalizer);
      put(row + c, scale * (p - (c == target ? 1 : 0)));
    }
  }
}

KERNEL void cross_entropy_f(
    float* logits, float* losses, const int* targets, int width, int back, float scale, int wide) {
  crossEntropy(logits, losses, targets, width, back, scale, wide);
}
KERNEL void cross_entropy_b(
    bf16* logits, float* losses, const int* targets, int width, int back, float scale, int wide) {
  crossEntropy(logits, losses, targets, width, back, scale, wide);
}

KERNEL void embedding(
    float* out, const int* tokens, const float* tokenTable, const float* positionTable, u64 n,
    int period, int width, int wide) {
  overRows(n, (u32)width, wide, [&](auto count, u64 i, u32 c) {
    constexpr int N = decltype(count)::n;
    u64 r = i / (u32)width;
    Pack<N> a = load<N>(tokenTable + (u64)tokens[r] * width + c);
    Pack<N> b = load<N>(positionTable + (r % (u32)period) * width + c);
#pragma unroll
    for (int j = 0; j < N; j++) a.v[j] += b.v[j];
    store<N>(out + i, a);
  });
}

// The gradient of the token table needs the rows grouped by token. A stable radix sort does that,
// 8 bits per pass and without atomics, so that the summation order is fixed. The chunk size must
// match Reductions.SORTED_CHUNK.
constexpr int CHUNK = 512;

// Goes through a chunk of rows with one warp, in the order of the last pass (null before the first).
// Calls f(row, place) for each, where place = counts[digit] and the rows of the same digit before
// it; counts[digit] rises with them.
template <class F>
DEVICE void overDigits(
    int* counts, const int* tokens, const int* order, int rows, int shift, F f) {
  int lane = threadIdx.x & 31, end = (blockIdx.x + 1) * CHUNK;
  for (int from = blockIdx.x * CHUNK; from < end && from < rows; from += 32) {
    int i = from + lane;
    bool there = i < rows;
    int row = !there ? 0 : order ? order[i] : i;
    int digit = there ? tokens[row] >> shift & 255 : 0;
    u32 same = __ballot_sync(ALL_LANES, there);
#pragma unroll
    for (int bit = 0; bit < 8; bit++) {
      u32 set = __ballot_sync(ALL_LANES, digit >> bit & 1);
      same &= digit >> bit & 1 ? set : ~set;
    }
    int before = __popc(same & ((1u << lane) - 1));
    int place = counts[digit] + before;
    __syncwarp();
    if (there && before == 0) counts[digit] += __popc(same);
    __syncwarp();
    if (there) f(row, place);
  }
}

// counts[digit][chunk] = rows of the chunk with that digit. Blocks of 32 threads.
KERNEL void token_counts(int* counts, const int* tokens, const int* order, int rows, int shift) {
  SHARED int own[256];
  for (int d = threadIdx.x; d < 256; d += 32) own[d] = 0;
  __syncwarp();
  overDigits(own, tokens, order, rows, shift, [](int, int) {});
  for (int d = threadIdx.x; d < 256; d += 32) counts[d * gridDim.x + blockIdx.x] = own[d];
}

// counts[i] = sum of counts[0 … i-1]: one block of 1024 threads.
KERNEL void token_offsets(int* counts, int n) {
  SHARED int sums[2][1024];
  int each = (n + 1023) / 1024, from = threadIdx.x * each, to = from + each < n ? from + each : n;
  int own = 0;
  for (int i = from; i < to; i++) own += counts[i];
  int now = 0;
  sums[0][threadIdx.x] = own;
  __syncthreads();
  for (int o = 1; o < 1024; o *= 2) {
    int sum = sums[now][threadIdx.x];
    if (threadIdx.x >= o) sum += sums[now][threadIdx.x - o];
    now ^= 1;
    sums[now][threadIdx.x] = sum;
    __syncthreads();
  }
  int before = sums[now][threadIdx.x] - own;
  for (int i = from; i < to; i++) {
    int count = counts[i];
    counts[i] = before;
    before += count;
  }
}

// sorted = the rows in the order of this digit, and for the same digit in their former order. Blocks
// of 32 threads.
KERNEL void token_places(
    int* sorted, const int* offsets, const int* tokens, const int* order, int rows, int shift) {
  SHARED int next[256];
  for (int d = threadIdx.x; d < 256; d += 32) next[d] = offsets[d * gridDim.x + blockIdx.x];
  __syncwarp();
  overDigits(next, tokens, order, rows, shift, [&](int row, int place) { sorted[place] = row; });
}

// Blocks (place in sorted, columns) of 256 threads: the block at a token's first row sums all rows
// of that token; the others return.
KERNEL void embedding_tokens(
    float* dTable, const int* sorted, const int* tokens, const float* dOut, int rows, int width) {
  SHARED int list[256];
  SHARED int counts[8];
  int first = blockIdx.x, token = tokens[sorted[first]];
  if (first > 0 && tokens[sorted[first - 1]] == token) return;
  int c = blockIdx.y * 256 + threadIdx.x;
  float sum = c < width ? dTable[(u64)token * width + c] : 0;
  for (int from = first, all = 256; all == 256; from += 256) {
    int i = from + threadIdx.x;
    int row = i < rows ? sorted[i] : 0;
    u32 ballot = __ballot_sync(ALL_LANES, i < rows && tokens[row] == token);
    list[threadIdx.x] = row;
    if ((threadIdx.x & 31) == 0) counts[threadIdx.x >> 5] = __popc(ballot);
    __syncthreads();
    all = 0;
    for (int w = 0; w < 8; w++) all += counts[w];
    if (c < width) {
#pragma unroll 4
      for (int k = 0; k < all; k++) sum += dOut[(u64)list[k] * width + c];
    }
    __syncthreads();
  }
  if (c < width) dTable[(u64)token * width + c] = sum;
}

// Blocks (position, columns) of 256 threads.
KERNEL void embedding_positions(
    float* dTable, const float* dOut, int rows, int period, int width) {
  int c = blockIdx.y * 256 + threadIdx.x;
  if (c >= width) return;
  u64 at = (u64)blockIdx.x * width + c;
  float sum = dTable[at];
#pragma unroll 4
  for (int r = blockIdx.x; r < rows; r += period) sum += dOut[(u64)r * width + c];
  dTable[at] = sum;
}
