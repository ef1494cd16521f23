//! Reads a safetensors file one tensor at a time, so that loading does not hold the model twice.

use std::fs::File;
use std::io::{Read as _, Seek as _, SeekFrom};
use std::path::Path;

use candle_core::{DType, Device, Tensor};
use candle_nn::{LayerNorm, Linear};
use safetensors::Dtype;
use safetensors::tensor::Metadata;

use crate::Result;

const HEADER_BYTES_MAX: u64 = 1 << 20;
const LAYER_NORM_EPSILON: f64 = 1e-12;

pub struct Weights {
    file: File,
    metadata: Metadata,
    /// Offset of the tensor data.
    data: u64,
}

impl Weights {
    pub fn open(path: &Path) -> Result<Self> {
        let mut file = File::open(path)?;
        let mut length = [0; 8];
        file.read_exact(&mut length)?;
        let length = u64::from_le_bytes(length).min(HEADER_BYTES_MAX);
        let mut header = Vec::new();
        (&mut file).take(length).read_to_end(&mut header)?;
        let metadata: Metadata = serde_json::from_slice(&header)?;
        let data = 8 + length;
        if file.metadata()?.len() != data.saturating_add(metadata.data_len() as u64) {
            return Err("the weights are incomplete".into());
        }
        Ok(Self { file, metadata, data })
    }

    pub fn tensor(&mut self, name: &str) -> Result<Tensor> {
        let info = self.metadata.info(name).filter(|info| info.dtype == Dtype::F32);
        let info = info.ok_or_else(|| format!("the weights have no 32-bit tensor {name}"))?;
        let (start, end) = info.data_offsets;
        let mut bytes = vec![0; end - start];
        self.file.seek(SeekFrom::Start(self.data + start as u64))?;
        self.file.read_exact(&mut bytes)?;
        Ok(Tensor::from_raw_buffer(&bytes, DType::F32, &info.shape, &Device::Cpu)?)
    }

    pub fn linear(&mut self, name: &str) -> Result<Linear> {
        let (weight, bias) = self.weight_and_bias(name)?;
        Ok(Linear::new(weight, Some(bias)))
    }

    pub fn layer_norm(&mut self, name: &str) -> Result<LayerNorm> {
        let (weight, bias) = self.weight_and_bias(name)?;
        Ok(LayerNorm::new(weight, bias, LAYER_NORM_EPSILON))
    }

    fn weight_and_bias(&mut self, name: &str) -> Result<(Tensor, Tensor)> {
        Ok((self.tensor(&format!("{name}.weight"))?, self.tensor(&format!("{name}.bias"))?))
    }
}
