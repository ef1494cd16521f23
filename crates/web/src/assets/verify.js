
// The key of this very log, for whoever has compared it.
document.getElementById("own-key").addEventListener("click", (event) => {
  page.at("trust-text").value = event.target.dataset.key;
  examine();
});
