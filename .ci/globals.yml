# The globals that Selene accepts in addition to Luau's. Add one when a new file needs it.
base: luau
globals:
    # Roblox
    BrickColor: { any: true }
    CFrame: { any: true }
    Color3: { any: true }
    ColorSequence: { any: true }
    DateTime: { any: true }
    Enum: { any: true }
    Font: { any: true }
    Instance: { any: true }
    NumberSequence: { any: true }
    NumberSequenceKeypoint: { any: true }
    Random: { any: true }
    TweenInfo: { any: true }
    UDim: { any: true }
    UDim2: { any: true }
    User: { any: true }
    Vector2: { any: true }
    Vector3: { any: true }
    game: { any: true }
    script: { any: true }
    task: { any: true }
    warn: { any: true }
    workspace: { any: true }
    # Specs
    afterAll: { any: true }
    afterEach: { any: true }
    beforeAll: { any: true }
    beforeEach: { any: true }
    describe: { any: true }
    expect: { any: true }
    it: { any: true }
    # The Luau host
    hostApi: { any: true }
    hostArgument: { any: true }
    hostAsk: { any: true }
    hostChunk: { any: true }
    hostCompile: { any: true }
    hostCpuMicros: { any: true }
    hostEmit: { any: true }
    hostExit: { any: true }
    hostLoad: { any: true }
    hostNext: { any: true }
    hostOpenProject: { any: true }
    hostProperties: { any: true }
    hostSetFrozen: { any: true }
    hostTrace: { any: true }
    hostTree: { any: true }
    import: { any: true }
