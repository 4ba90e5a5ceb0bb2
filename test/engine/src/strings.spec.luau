return function()
	it("keeps an interpolated string whole beyond a zero byte", function()
		local id, constant = tostring(7), "p\0q"
		expect(`{id}\0{id}\x00{id}\u{0}{id}\0001\00`).to.equal("7\0" .. "7\0" .. "7\0" .. "7\0" .. "1\0")
		expect(`{constant}-{id}-{"\0"}`).to.equal("p\0q-7-\0")
		expect(`<{`{id}\0{constant}`}>{id}`).to.equal("<7\0p\0q>7")
	end)

	it("changes nothing else in such a script", function()
		local function none() end
		-- A ` in a comment, and a { too.
		expect(`100% \{ \` \\0 \u{41}\01 {#({ 1, { "}" } })} {none()} {"`"} {[[`{]]}`).to.equal("100% { ` \\0 A\1 2 nil ` `{")
		expect(debug.info(1, "l")).to.equal(13)
	end)
end
