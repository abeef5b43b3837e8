"""SmolLM2 (llama architecture, bf16 safetensors) to GGUF F16, without torch. usage: convert.py HF_DIR OUT"""

import json
import struct
import sys

import gguf
import numpy as np

folder, out = sys.argv[1:]
config = json.load(open(f"{folder}/config.json"))
tokenizer = json.load(open(f"{folder}/tokenizer.json"))
tokenizer_config = json.load(open(f"{folder}/tokenizer_config.json"))
writer = gguf.GGUFWriter(out, "llama")
HEADS, KV_HEADS, LAYERS = config["num_attention_heads"], config["num_key_value_heads"], config["num_hidden_layers"]
writer.add_name("SmolLM2-135M-Instruct")
writer.add_context_length(config["max_position_embeddings"])
writer.add_embedding_length(config["hidden_size"])
writer.add_block_count(LAYERS)
writer.add_feed_forward_length(config["intermediate_size"])
writer.add_head_count(HEADS)
writer.add_head_count_kv(KV_HEADS)
writer.add_layer_norm_rms_eps(config["rms_norm_eps"])
writer.add_rope_freq_base(config["rope_theta"])
writer.add_rope_dimension_count(config["hidden_size"] // HEADS)
writer.add_vocab_size(config["vocab_size"])
writer.add_file_type(1)
vocabulary = sorted(tokenizer["model"]["vocab"], key=tokenizer["model"]["vocab"].get)
special = {t["id"] for t in tokenizer["added_tokens"] if t["special"]}
writer.add_tokenizer_model("gpt2")
writer.add_tokenizer_pre("smollm")
writer.add_token_list(vocabulary)
writer.add_token_types([3 if i in special else 1 for i in range(len(vocabulary))])
writer.add_token_merges([m if isinstance(m, str) else " ".join(m) for m in tokenizer["model"]["merges"]])
writer.add_bos_token_id(1)
writer.add_eos_token_id(2)
writer.add_pad_token_id(2)
writer.add_unk_token_id(0)
writer.add_add_bos_token(False)
writer.add_chat_template(tokenizer_config["chat_template"])
raw = open(f"{folder}/model.safetensors", "rb").read()
header_size = struct.unpack("<Q", raw[:8])[0]
names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.LLAMA, LAYERS)
for name, m in json.loads(raw[8 : 8 + header_size]).items():
    if name == "__metadata__":
        continue
    start, end = m["data_offsets"]
    tensor = (
        (np.frombuffer(raw, np.uint16, (end - start) // 2, 8 + header_size + start).astype(np.uint32) << 16)
        .view(np.float32)
        .reshape(m["shape"])
    )
    heads = HEADS if "q_proj" in name else KV_HEADS if "k_proj" in name else 0
    if heads:
        tensor = tensor.reshape(heads, 2, tensor.shape[0] // heads // 2, -1).swapaxes(1, 2).reshape(tensor.shape)
    writer.add_tensor(
        names.get_name(name, try_suffixes=(".weight",)), tensor.astype(np.float16 if tensor.ndim == 2 else np.float32)
    )
writer.write_header_to_file()
writer.write_kv_data_to_file()
writer.write_tensors_to_file()
writer.close()
