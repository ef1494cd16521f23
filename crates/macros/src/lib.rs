//! The `#[boxed]` attribute.

#![forbid(unsafe_code)]

use proc_macro::TokenStream;
use quote::{ToTokens as _, quote};
use syn::{
    Error, ItemFn, Lifetime, ReceiverKind, ReturnType, TypeReference, parse_quote,
    visit_mut::VisitMut,
};

/// Makes an `async fn` return a boxed future, so that it is compiled once, and not again in each crate that awaits it.
///
/// The future and everything that the arguments borrow get one lifetime: the function's own, if it declares one.
///
/// `async-trait` and `async-recursion` give each argument its own lifetime, and relate those in a `where` clause. Under
/// such a clause, rustc cannot cache its proofs of `Send`, and repeats them for every future that the function awaits.
#[proc_macro_attribute]
pub fn boxed(_options: TokenStream, item: TokenStream) -> TokenStream {
    let function = syn::parse(item).and_then(expand);
    function.map_or_else(Error::into_compile_error, ItemFn::into_token_stream).into()
}

fn expand(mut function: ItemFn) -> syn::Result<ItemFn> {
    let signature = &mut function.sig;
    if signature.asyncness.take().is_none() {
        return Err(Error::new_spanned(signature, "#[boxed] needs an async fn"));
    }
    let declared = signature.generics.lifetimes().next().map(|it| it.lifetime.clone());
    let lifetime = declared.unwrap_or_else(|| {
        signature.generics.params.insert(0, parse_quote!('call));
        parse_quote!('call)
    });
    for argument in &mut signature.inputs {
        NameElided(&lifetime).visit_fn_arg_mut(argument);
    }
    let output = match &signature.output {
        ReturnType::Default => quote!(()),
        ReturnType::Type(_, output) => quote!(#output),
    };
    signature.output = parse_quote! {
        -> ::core::pin::Pin<Box<dyn ::core::future::Future<Output = #output> + Send + #lifetime>>
    };
    let body = &function.block;
    *function.block = parse_quote!({ Box::pin(async move #body) });
    function.attrs.push(parse_quote!(#[must_use = "futures do nothing unless awaited"]));
    Ok(function)
}

/// Names the elided lifetimes of an argument. Those behind a reference outlive it already, and may be invariant.
struct NameElided<'a>(&'a Lifetime);

impl NameElided<'_> {
    fn name(&mut self, lifetime: &mut Option<Lifetime>) {
        self.visit_lifetime_mut(lifetime.get_or_insert_with(|| parse_quote!('_)));
    }
}

impl VisitMut for NameElided<'_> {
    fn visit_lifetime_mut(&mut self, lifetime: &mut Lifetime) {
        if lifetime.ident == "_" {
            *lifetime = self.0.clone();
        }
    }

    fn visit_receiver_kind_mut(&mut self, receiver: &mut ReceiverKind) {
        match receiver {
            ReceiverKind::Reference(_, lifetime, _) => self.name(lifetime),
            ReceiverKind::Typed(_, written) => self.visit_type_mut(written),
            _ => {}
        }
    }

    fn visit_type_reference_mut(&mut self, reference: &mut TypeReference) {
        self.name(&mut reference.lifetime);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn arguments(function: ItemFn) -> String {
        let signature = expand(function).unwrap().sig;
        assert!(signature.generics.where_clause.is_none());
        let (generics, inputs) = (signature.generics, signature.inputs);
        quote!(#generics(#inputs)).to_string().replace(' ', "")
    }

    #[test]
    fn the_arguments_share_one_lifetime_without_a_where_clause() {
        let elided = parse_quote! {
            async fn f(&self, a: Option<&str>, b: New<'_>, c: &mut Writer<'_>, d: &'static str) {}
        };
        assert_eq!(
            arguments(elided),
            "<'call>(&'callself,a:Option<&'callstr>,b:New<'call>,c:&'callmutWriter<'_>,d:&'staticstr)"
        );
        let declared = parse_quote! { async fn f<'a>(self: &Arc<Self>, a: New<'a>) {} };
        assert_eq!(arguments(declared), "<'a>(self:&'aArc<Self>,a:New<'a>)");
    }

    #[test]
    fn a_function_that_is_not_async_is_refused() {
        let refusal = expand(parse_quote! { fn f() {} }).err().unwrap();
        assert_eq!(refusal.to_string(), "#[boxed] needs an async fn");
    }
}
