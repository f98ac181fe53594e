// Decoders of the Llama family: token lookup, RMS norm, rotary positions, gated units, and the
// attention of a single token.
#include "common.cuh"

KERNEL void lookup(float* out, const int* tokens, const float* table, u64 n, int width, int wide) {
  overRows(n, (u32)width, wide, [&](auto count, u64 i, u32 c) {
    constexpr int N = decltype(count)::n;
    store<N>(out + i, load<N>(table + (u64)tokens[i / (u32)width] * width + c));
  });
}

// One warp per row. If branch is given, sum = in + branch is stored and normalised. A lane reads only
// what it has written itself.
template <class T>
DEVICE void rmsNorm(
    T* out, float* sum, float* rstd, const float* in, const T* branch, const float* gamma, int rows,
    int width, float epsilon, int wide) {
  int warps = blockDim.x >> 5, warp = threadIdx.x >> 5;
  for (int r = blockIdx.x * warps + warp; r < rows; r += gridDim.x * warps) {
    u64 at = (u64)r * width;
    float squares = 0;
    overRow(width, wide, [&](auto count, int c) {
      constexpr int N = decltype(count)::n;
      Pack<N> p = load<N>(in + at + c);
      if (branch) {
        Pack<N> q = load<N>(branch + at + c);
#pragma unroll
        for (int j = 0; j < N; j++) p.v[j] += q.v[j];
        store<N>(sum + at + c, p);
      }
#pragma unroll
      for (int j = 0; j < N; j++) squares += p.v[j] * p.v[j];
    });
    float scale = 1 / sqrtf(warpSum(squares) / width + epsilon);
    const float* from = branch ? sum : in;
    overRow(width, wide, [&](auto count, int c) {
      constexpr int N = decltype(count)::n;
      Pack<N> p = load<N>(from + at + c), g = load<N>(gamma + c);
#pragma unroll
      for (int j = 0; j < N; j++) p.v[j] = p.v[j] * scale * g.v[j];
      store<N>(out + at + c, p);
    });
    if ((threadIdx.x & 31) == 0) rstd[r] = scale;
  }
}

KERNEL void rms_norm_f(
    float* out, float* sum, float* rstd, const float* in, const float* branch, const float* gamma,
    int rows, int width, float epsilon, int wide) {
  rmsNorm(out, sum, rstd, in, branch, gamma, rows, width, epsilon, wide);
}
KERNEL void rms_norm_b(
    bf16* out, float* sum, float* rstd, const float* in, const bf16* branch, const float* gamma,
    int rows, int width, float epsilon, int wide) {
  rmsNorm(out, sum, rstd, in, branch, gamma, rows, width, epsilon, wide);
}

// Adds up the warps' sums for dGamma, which are in shared memory, into partial[block].
DEVICE void blockPartial(float* partial, const float* sums, int warps, int padded, int width) {
  __syncthreads();
  for (int c = threadIdx.x; c < width; c += blockDim.x) {
    float a = 0;
    for (int w = 0; w < warps; w++) a += sums[(u64)w * padded + c];
    partial[(u64)blockIdx.x * width + c] = a;
  }
}

// copy (may be null) receives dIn in bfloat16.
template <class T>
DEVICE void rmsNormBackward(
    float* dIn, bf16* copy, float* partial, const T* dOut, const float* in, const float* rstd,
    const float* gamma, int rows, int width, int accumulate, int wide) {
  int warps = blockDim.x >> 5, warp = threadIdx.x >> 5;
  int padded = (width + 3) / 4 * 4;
  float* sums = (float*)dynamicShared;
  float* dGamma = sums + (u64)warp * padded;
  for (int c = threadIdx.x; c < warps * padded; c += blockDim.x) sums[c] = 0;
  __syncthreads();
  for (int r = blockIdx.x * warps + warp; r < rows; r += gridDim.x * warps) {
    u64 at = (u64)r * width;
    float scale = rstd[r], product = 0;
    overRow(width, wide, [&](auto count, int c) {
      constexpr int N = decltype(count)::n;
      Pack<N> x = load<N>(in + at + c), d = load<N>(dOut + at + c), g = load<N>(gamma + c);
#pragma unroll
      for (int j = 0; j < N; j++) product += d.v[j] * g.v[j] * (x.v[j] * scale);
    });
    product = warpSum(product) / width;
    overRow(width, wide, [&](auto count, int c) {
      constexpr int N = decltype(count)::n;
      Pack<N> x = load<N>(in + at + c), d = load<N>(dOut + at + c), g = load<N>(gamma + c);
      Pack<N> a = load<N>(dGamma + c), y;
      if (accumulate) y = load<N>(dIn + at + c);
#pragma unroll
      for (int j = 0; j < N; j++) {
        float normed = x.v[j] * scale;
        a.v[j] += d.v[j] * normed;
        float dx = scale * (d.v[j] * g.v[j] - normed * product);
        y.v[j] = accumulate ? y.v[j] + dx : dx;
      }
      store<N>(dGamma + c, a);
      store<N>(dIn + at + c, y);
      if (copy) store<N>(copy + at + c, y);
    });
  }
  blockPartial(partial, sums, warps, padded, width);
}

KERNEL void rms_norm_backward_f(
    float* dIn, bf16* copy, float* partial, const float* dOut, const float* in, const float* rstd,
    const float* gamma, int rows, int width, int accumulate, int wide) {
  rmsNormBackward(dIn, copy, partial, dOut, in, rstd, gamma, rows, width, accumulate, wide);
}
KERNEL void rms_norm_backward_b(
    float* dIn, bf16* copy, float* partial, const bf16* dOut, const float* in, const float* rstd,
    const float* gamma, int rows, int width, int accumulate, int wide) {
  rmsNormBackward(dIn, copy, partial, dOut, in, rstd, gamma, rows, width, accumulate, wide);
}

// RMS norm of heads of d elements, in place, with one warp per head; kept receives them as they were.
// rowWidth is the distance of rows.
template <class T>
DEVICE void headNorm(
    T* x, T* kept, float* rstd, const float* gamma, int rows, int rowWidth, int heads, int d,
    float epsilon) {
  int warps = blockDim.x >> 5, warp = threadIdx.x >> 5, lane = threadIdx.x & 31;
  u64 n = (u64)rows * heads, stride = (u64)gridDim.x * warps;
  for (u64 i = (u64)blockIdx.x * warps + warp; i < n; i += stride) {
    T* head = x + i / heads * rowWidth + i % heads * d;
    float squares = 0;
    for (int c = lane; c < d; c += 32) {
      float v = toFloat(head[c]);
      kept[i * d + c] = head[c];
      squares += v * v;
    }
    float scale = 1 / sqrtf(warpSum(squares) / d + epsilon);
    for (int c = lane; c < d; c += 32) put(head + c, toFloat(head[c]) * scale * gamma[c]);
    if (lane == 0) rstd[i] = scale;
  }
}

KERNEL void head_norm_f(
    float* x, float* kept, float* rstd, const float* gamma, int rows, int rowWidth, int heads, int d,
    float epsilon) {
  headNorm(x, kept, rstd, gamma, rows, rowWidth, heads, d, epsilon);
}
KERNEL void head_norm_b(
    bf16* x, bf16* kept, float* rstd, const float* gamma, int rows, int rowWidth, int heads, int d,
    float epsilon) {
  headNorm(x, kept, rstd, gamma, rows, rowWidth, heads, d, epsilon);
}

template <class T>
DEVICE void headNormBackward(
    T* d, float* partial, const T* kept, const float* rstd, const float* gamma, int rows,
    int rowWidth, int heads, int width) {
  int warps = blockDim.x >> 5, warp = threadIdx.x >> 5, lane = threadIdx.x & 31;
  float* sums = (float*)dynamicShared;
  float* dGamma = sums + warp * width;
  for (int c = threadIdx.x; c < warps * width; c += blockDim.x) sums[c] = 0;
  __syncthreads();
  u64 n = (u64)rows * heads, stride = (u64)gridDim.x * warps;
  for (u64 i = (u64)blockIdx.x * warps + warp; i < n; i += stride) {
    T* head = d + i / heads * rowWidth + i % heads * width;
    const T* x = kept + i * width;
    float scale = rstd[i], product = 0;
    for (int c = lane; c < width; c += 32) {
      product += toFloat(head[c]) * gamma[c] * (toFloat(x[c]) * scale);
    }
    product = warpSum(product) / width;
    for (int c = lane; c < width; c += 32) {
      float normed = toFloat(x[c]) * scale, g = toFloat(head[c]);
      dGamma[c] += g * normed;
      put(head + c, scale * (g * gamma[c] - normed * product));
    }
  }
  blockPartial(partial, sums, warps, width, width);
}

KERNEL void head_norm_backward_f(
    float* d, float* partial, const float* kept, const float* rstd, const float* gamma, int rows,
    int rowWidth, int heads, int width) {
  headNormBackward(d, partial, kept, rstd, gamma, rows, rowWidth, heads, width);
}
KERNEL void head_norm_backward_b(
    bf16* d, float* partial, const bf16* kept, const float* rstd, const float* gamma, int rows,
    int rowWidth, int heads, int width) {
  headNormBackward(d, partial, kept, rstd, gamma, rows, rowWidth, heads, width);
}

// n pairs of elements, each rotated in place. Position p has d/2 cosines and d/2 sines.
template <class T>
DEVICE void rotate(
    T* x, const float* angles, u64 n, int period, int rowWidth, int heads, int d, float direction) {
  int half = d / 2;
  over(n, 0, [&](auto count, u64 i) {
    u64 head = i / half, row = head / heads;
    int c = (int)(i % half);
    const float* angle = angles + row % period * d + c;
    T* p = x + row * rowWidth + head % heads * d + c;
    float cos = angle[0], sin = angle[half] * direction;
    float a = toFloat(p[0]), b = toFloat(p[half]);
    put(p, a * cos - b * sin);
    put(p + half, b * cos + a * sin);
  });
}

KERNEL void rotate_f(
    float* x, const float* angles, u64 n, int period, int rowWidth, int heads, int d,
    float direction) {
  rotate(x, angles, n, period, rowWidth, heads, d, direction);
}
KERNEL void rotate_b(
    bf16* x, const float* angles, u64 n, int period, int rowWidth, int heads, int d,
    float direction) {
  rotate(x, angles, n, period, rowWidth, heads, d, direction);
}

// x has rows of gate and up, which become the derivatives of out.
template <class T>
DEVICE void swiGlu(T* out, T* x, u64 n, int width, int wide) {
  overRows(n, (u32)width, wide, [&](auto count, u64 i, u32 c) {
    constexpr int N = decltype(count)::n;
    T* gates = x + 2 * i - c;
    Pack<N> g = load<N>(gates), u = load<N>(gates + width), y;
#pragma unroll
    for (int j = 0; j < N; j++) {
      float sigmoid = 1 / (1 + expf(-g.v[j])), silu = g.v[j] * sigmoid;
      y.v[j] = silu * u.v[j];
      g.v[j] = u.v[j] * (sigmoid + silu * (1 - sigmoid));
      u.v[j] = silu;
    }
    store<N>(out + i, y);
    store<N>(gates, g);
    store<N>(gates + width, u);
  });
}

KERNEL void swi_glu_f(float* out, float* x, u64 n, int width, int wide) {
  swiGlu(out, x, n, width, wide);
}
KERNEL void swi_glu_b(bf16* out, bf16* x, u64 n, int width, int wide) {
  swiGlu(out, x, n, width, wide);
}

// As swiGlu, with GELU(g) = g * sigmoid(z), where z = 2 * sqrt(2 / pi) * (g + 0.044715 g^3).
template <class T>
DEVICE void geGlu(T* out, T* x, u64 n, int width, int wide) {
  overRows(n, (u32)width, wide, [&](auto count, u64 i, u32 c) {
    constexpr int N = decltype(count)::n;
    T* gates = x + 2 * i - c;
    Pack<N> g = load<N>(gates), u = load<N>(gates + width), y;
#pragma unroll
    for (int j = 0; j < N; j++) {
      float v = g.v[j], square = v * v;
      float z = 1.5957691216f * v * (1 + 0.044715f * square);
      float slope = 1.5957691216f * (1 + 3 * 0.044715f * square);
      float sigmoid = 1 / (1 + expf(-z)), gelu = v * sigmoid;
      y.v[j] = gelu * u.v[j];
      g.v[j] = u.v[j] * (sigmoid + gelu * (1 - sigmoid) * slope);
      u.v[j] = gelu;
    }
    store<N>(out + i, y);
    store<N>(gates, g);
    store<N>(gates + width, u);
  });
}

KERNEL void ge_glu_f(float* out, float* x, u64 n, int width, int wide) {
  geGlu(out, x, n, width, wide);
}
KERNEL void ge_glu_b(bf16* out, bf16* x, u64 n, int width, int wide) {
  geGlu(out, x, n, width, wide);
}

template <class T>
DEVICE void swiGluBackward(T* x, const T* dOut, u64 n, int width, int wide) {
  overRows(n, (u32)width, wide, [&](auto count, u64 i, u32 c) {
    constexpr int N = decltype(count)::n;
    T* gates = x + 2 * i - c;
    Pack<N> g = load<N>(gates), u = load<N>(gates + width), d = load<N>(dOut + i);
#pragma unroll
    for (int j = 0; j < N; j++) {
      g.v[j] *= d.v[j];
      u.v[j] *= d.v[j];
    }
    store<N>(gates, g);
    store<N>(gates + width, u);
  });
}

KERNEL void swi_glu_backward_f(float* x, const float* dOut, u64 n, int width, int wide) {
  swiGluBackward(x, dOut, n, width, wide);
}
KERNEL void swi_glu_backward_b(bf16* x, const bf16* dOut, u64 n, int width, int wide) {
  swiGluBackward(x, dOut, n, width, wide);
}

// One block of 256 threads per head. scores has one row of length tokens - first per head.
// places has the row of each token's key and value; without it they are in order.
KERNEL void attend_last(
    float* out, const float* queries, const float* keys, const float* values, float* scores,
    const int* places, int first, int tokens, int group, int d, int keyWidth, float scale) {
  SHARED float slots[32];
  int head = blockIdx.x, lane = threadIdx.x & 31, warp = threadIdx.x >> 5;
  int n = tokens - first;
  float* p = scores + (u64)head * n;
  const float* q = queries + (u64)head * d;
  u64 from = head / group * d;
  for (int t = warp; t < n; t += 8) {
    const float* k = keys + from + (u64)(places ? places[first + t] : first + t) * keyWidth;
    float sum = 0;
    for (int c = lane; c < d; c += 32) sum += q[c] * k[c];
    sum = warpSum(sum);
    if (lane == 0) p[t] = sum * scale;
  }
  __syncthreads();
  float max = -INFINITY;
  for (int t = threadIdx.x; t < n; t += 256) max = fmaxf(max, p[t]);
  max = warpMax(max);
  if (lane == 0) slots[warp] = max;
  __syncthreads();
  max = warpMax(lane < 8 ? slots[lane] : -INFINITY);
  float sum = 0;
  for (int t = threadIdx.x; t < n; t += 256) {
    p[t] = expf(p[t] - max);
    sum += p[t];
  }
  sum = blockSum(sum, slots);
  __syncthreads();
  for (int c = threadIdx.x; c < d; c += 256) {
    const float* v = values + from + c;
    float y = 0;
    for (int t = 0; t < n; t++) {
      y += p[t] * v[(u64)(places ? places[first + t] : first + t) * keyWidth];
    }
    out[(u64)head * d + c] = y / sum;
  }
}
