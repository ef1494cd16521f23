//! The methods of [`Service`] that forward to the portal domain, where each is documented.
