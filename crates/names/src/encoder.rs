//! BERT (Devlin et al., 2019) and DistilBERT (Sanh et al., 2019) with a token classifier.
//!
//! Sequences are concatenated instead of padded: the dense layers, which take almost all the time,
//! see one matrix of tokens, and only attention is computed per sequence.

use std::collections::BTreeMap;

use candle_core::{Device, Module as _, Tensor};
use candle_nn::ops::softmax_last_dim;
use candle_nn::{LayerNorm, Linear};
use serde::Deserialize;

use crate::Result;
use crate::weights::Weights;

/// The fields of `config.json` that inference needs.
#[derive(Deserialize)]
pub struct Config {
    model_type: Architecture,
    #[serde(alias = "n_layers")]
    num_hidden_layers: usize,
    #[serde(alias = "n_heads")]
    num_attention_heads: usize,
    pub id2label: BTreeMap<usize, String>,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Architecture {
    Bert,
    Distilbert,
}

/// Names of a layer's tensors, in the order of the fields of [`Layer`].
const BERT_LAYER: [&str; 8] = [
    "attention.self.query",
    "attention.self.key",
    "attention.self.value",
    "attention.output.dense",
    "attention.output.LayerNorm",
    "intermediate.dense",
    "output.dense",
    "output.LayerNorm",
];
const DISTILBERT_LAYER: [&str; 8] = [
    "attention.q_lin",
    "attention.k_lin",
    "attention.v_lin",
    "attention.out_lin",
    "sa_layer_norm",
    "ffn.lin1",
    "ffn.lin2",
    "output_layer_norm",
];

pub struct Encoder {
    words: Tensor,
    /// Position embeddings; for BERT, with the embedding of the first segment added.
    positions: Tensor,
    norm: LayerNorm,
    layers: Vec<Layer>,
    classifier: Linear,
    heads: usize,
}

impl Encoder {
    pub fn load(config: &Config, weights: &mut Weights) -> Result<Self> {
        let (root, stack, names) = match config.model_type {
            Architecture::Bert => ("bert", "encoder", BERT_LAYER),
            Architecture::Distilbert => ("distilbert", "transformer", DISTILBERT_LAYER),
        };
        let mut embedding =
            |kind: &str| weights.tensor(&format!("{root}.embeddings.{kind}_embeddings.weight"));
        let (words, mut positions) = (embedding("word")?, embedding("position")?);
        if matches!(config.model_type, Architecture::Bert) {
            positions = positions.broadcast_add(&embedding("token_type")?.narrow(0, 0, 1)?)?;
        }
        let mut layers = Vec::new();
        for index in 0..config.num_hidden_layers {
            let names = names.map(|name| format!("{root}.{stack}.layer.{index}.{name}"));
            layers.push(Layer::load(weights, &names)?);
        }
        Ok(Self {
            words,
            positions,
            norm: weights.layer_norm(&format!("{root}.embeddings.LayerNorm"))?,
            layers,
            classifier: weights.linear("classifier")?,
            heads: config.num_attention_heads.max(1),
        })
    }

    /// The probability of each label for each token of the sequences, in order.
    pub fn probabilities(&self, sequences: &[&[u32]]) -> Result<Vec<Vec<f32>>> {
        let lengths: Vec<usize> = sequences.iter().map(|tokens| tokens.len()).collect();
        let positions: Vec<u32> = lengths.iter().flat_map(|length| 0..*length as u32).collect();
        let look_up =
            |table: &Tensor, rows: &[u32]| table.index_select(&Tensor::new(rows, &Device::Cpu)?, 0);
        let words = look_up(&self.words, &sequences.concat())?;
        let mut hidden = self.norm.forward(&words.add(&look_up(&self.positions, &positions)?)?)?;
        for layer in &self.layers {
            hidden = layer.forward(&hidden, &lengths, self.heads)?;
        }
        Ok(softmax_last_dim(&self.classifier.forward(&hidden)?)?.to_vec2()?)
    }
}

struct Layer {
    query: Linear,
    key: Linear,
    value: Linear,
    attention_output: Linear,
    attention_norm: LayerNorm,
    intermediate: Linear,
    output: Linear,
    output_norm: LayerNorm,
}

impl Layer {
    fn load(weights: &mut Weights, names: &[String; 8]) -> Result<Self> {
        Ok(Self {
            query: weights.linear(&names[0])?,
            key: weights.linear(&names[1])?,
            value: weights.linear(&names[2])?,
            attention_output: weights.linear(&names[3])?,
            attention_norm: weights.layer_norm(&names[4])?,
            intermediate: weights.linear(&names[5])?,
            output: weights.linear(&names[6])?,
            output_norm: weights.layer_norm(&names[7])?,
        })
    }

    fn forward(&self, input: &Tensor, lengths: &[usize], heads: usize) -> Result<Tensor> {
        let attended = self.attention_output.forward(&self.attend(input, lengths, heads)?)?;
        let hidden = self.attention_norm.forward(&attended.add(input)?)?;
        let output = self.output.forward(&gelu(&self.intermediate.forward(&hidden)?)?)?;
        Ok(self.output_norm.forward(&output.add(&hidden)?)?)
    }

    /// Scaled dot-product attention within each sequence.
    fn attend(&self, input: &Tensor, lengths: &[usize], heads: usize) -> Result<Tensor> {
        let width = input.dim(1)?;
        let head_width = width / heads;
        let query = self.query.forward(input)?.affine(1.0 / (head_width as f64).sqrt(), 0.0)?;
        let (key, value) = (self.key.forward(input)?, self.value.forward(input)?);
        let (mut contexts, mut start) = (Vec::new(), 0);
        for &length in lengths {
            let by_head = |all: &Tensor| {
                let own = all.narrow(0, start, length)?.reshape((length, heads, head_width))?;
                own.transpose(0, 1)?.contiguous()
            };
            let scores = by_head(&query)?.matmul(&by_head(&key)?.t()?)?;
            let context = softmax_last_dim(&scores)?.matmul(&by_head(&value)?)?;
            contexts.push(context.transpose(0, 1)?.reshape((length, width))?);
            start += length;
        }
        Ok(Tensor::cat(&contexts, 0)?)
    }
}

/// GELU, with the error function of Abramowitz and Stegun, 7.1.28 (error below 3e-7). It has no
/// branches, so it vectorizes; candle's exact one takes a fifth of the model's time.
fn gelu(input: &Tensor) -> Result<Tensor> {
    const A: [f32; 6] =
        [7.052308e-2, 4.228201e-2, 9.270527e-3, 1.520143e-4, 2.765672e-4, 4.30638e-5];
    let mut values = input.flatten_all()?.to_vec1::<f32>()?;
    for value in &mut values {
        let x = value.abs() * std::f32::consts::FRAC_1_SQRT_2;
        let sum = 1.0 + x * (A[0] + x * (A[1] + x * (A[2] + x * (A[3] + x * (A[4] + x * A[5])))));
        let erf = 1.0 - 1.0 / sum.powi(16);
        *value = 0.5 * (*value + value.abs() * erf);
    }
    Ok(Tensor::from_vec(values, input.dims(), input.device())?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gelu_agrees_with_the_exact_function() {
        let values: Vec<f32> = (-4000..4000).map(|n| n as f32 / 40.0).collect();
        let input = Tensor::new(values.as_slice(), &Device::Cpu).unwrap();
        let ours = gelu(&input).unwrap().to_vec1::<f32>().unwrap();
        let exact = input.gelu_erf().unwrap().to_vec1::<f32>().unwrap();
        assert!(ours.iter().zip(exact).all(|(ours, exact)| (ours - exact).abs() < 1e-5));
    }
}
