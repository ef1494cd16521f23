//! The portal operations of [`Service`]. Each is documented where it is implemented.
