import { useState } from "preact/hooks";
import { token } from "../api/client.js";
import { field, hint, note } from "../ui/parts.js";
import { button, code, form, h1, img, main, p } from "../ui/tags.js";

/** @param {{refusal: string, retry: () => void}} props */
export function SignIn({ refusal, retry }) {
  const [secret, setSecret] = useState("");
  const submit = (/** @type {Event} */ event) => {
    event.preventDefault();
    token.set(secret.trim());
    retry();
  };
  return main(
    { class: "sign-in" },
    form(
      { class: "card stack", onSubmit: submit },
      img({ src: "./console/logo.svg", alt: "", width: 40, height: 40 }),
      h1("Sign in to DotKV"),
      hint(
        "This cluster needs its password or a token. An admin makes a token with ",
        code("dotkv token create USER"),
        ".",
      ),
      refusal && note("bad", p({ role: "alert" }, refusal)),
      field("Token or password", secret, setSecret, {
        type: "password",
        required: true,
        autofocus: true,
        maxLength: 16384,
        title: "The password, a token or a JWT",
      }),
      button({ class: "primary" }, "Sign in"),
      hint("Only this tab keeps it, until you close it or sign out."),
    ),
  );
}
